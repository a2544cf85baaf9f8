package io.relais.systemtests.destinations;

import static java.util.Objects.requireNonNull;

import io.relais.api.Json;
import io.relais.systemtests.api.Api;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// What Relais reports about a destination, and what its server has.
///
/// @param setAside the reasons, by the number of the message
/// @param waiting the acknowledged messages that have neither arrived nor been set aside
record Observation(
    Report report, Map<Integer, String> setAside, List<Integer> arrivals, Set<Integer> waiting) {

  /// Reads the backlogs, then the set-aside messages, then the arrivals. Messages move in this
  /// direction, so a message that moves meanwhile is counted twice instead of being missed.
  ///
  /// @return null if a node has not responded
  static @Nullable Map<Destination, Observation> ofAll(
      List<Destination> destinations, Nodes nodes, Nodes.Term term) throws Exception {
    Api api = nodes.api(term);
    Map<Destination.Kind, Api.Answer> lists = new EnumMap<>(Destination.Kind.class);
    for (Destination.Kind kind : Destination.Kind.values()) {
      Api.Answer list = api.get("/api/v1/%ss".formatted(kind.id()));
      if (list.status() == 503 || list.is(200).content().has("missing")) {
        return null;
      }
      lists.put(kind, list);
    }
    Map<Destination, Observation> all = new LinkedHashMap<>();
    for (Destination destination : destinations) {
      Api.Answer download = api.get(destination.setAsidePath() + "/download");
      if (download.status() == 503) {
        return null;
      }
      Map<Integer, String> setAside = reasonsIn(download.is(200).body());
      List<Integer> arrivals = destination.server().arrivals();
      Set<Integer> waiting = new TreeSet<>(nodes.acknowledged());
      waiting.removeAll(setAside.keySet());
      arrivals.forEach(waiting::remove);
      Report report =
          Report.of(destination, requireNonNull(lists.get(destination.kind())), term.leader());
      all.put(destination, new Observation(report, setAside, arrivals, waiting));
    }
    return all;
  }

  private static Map<Integer, String> reasonsIn(String download) {
    Map<Integer, String> reasons = new TreeMap<>();
    for (JsonNode message : download.lines().map(Json.MAPPER::readTree).toList()) {
      int number = Device.numbersIn(message.get("payload").asString()).getFirst();
      reasons.put(number, message.get("reason").asString());
    }
    return reasons;
  }

  boolean isFailing() {
    return report.failing();
  }

  boolean isDrained() {
    return waiting.isEmpty() && report.backlog() == 0 && !report.failingAnywhere();
  }

  @Override
  public String toString() {
    return "%d arrivals, %s set aside, %d waiting (first %s), and the state %s"
        .formatted(
            arrivals.size(),
            setAside.keySet(),
            waiting.size(),
            waiting.stream().limit(10).toList(),
            report.json());
  }
}

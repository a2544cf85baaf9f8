package io.relais.admin.monitor;

import io.relais.api.AuthenticationSource;
import io.relais.api.DropReason;
import io.relais.api.History;
import io.relais.api.Json;
import io.relais.api.Overview;
import io.relais.api.RulesTried;
import io.relais.api.Topic;
import io.relais.api.TopicMetrics;
import io.relais.rest.NodeAnswers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import tools.jackson.databind.node.ArrayNode;

/// Adds up what the nodes of a cluster have counted.
public final class Sums {
  private Sums() {}

  public static AuthenticationSource of(AuthenticationSource one, AuthenticationSource other) {
    return new AuthenticationSource(
        one.name(),
        one.configured() || other.configured(),
        one.accepted() + other.accepted(),
        one.refused() + other.refused());
  }

  public static DropReason of(DropReason one, DropReason other) {
    return new DropReason(
        one.reason(), one.count() + other.count(), one.recorded() + other.recorded());
  }

  /// Every node knows all stored sessions, so they count once.
  public static Topic of(Topic one, Topic other) {
    int kept = Math.max(one.kept(), other.kept());
    int transients = one.subscribers() - one.kept() + other.subscribers() - other.kept();
    return new Topic(one.filter(), kept + transients, kept);
  }

  public static TopicMetrics of(TopicMetrics one, TopicMetrics other) {
    return new TopicMetrics(
        one.filter(),
        one.createdAt(),
        one.by(),
        one.messagesIn() + other.messagesIn(),
        one.messagesOut() + other.messagesOut(),
        one.messagesDropped() + other.messagesDropped(),
        byQos(one.in(), other.in()),
        byQos(one.out(), other.out()),
        one.bytesIn() + other.bytesIn(),
        one.bytesOut() + other.bytesOut(),
        one.messagesInPerSecond() + other.messagesInPerSecond(),
        one.messagesOutPerSecond() + other.messagesOutPerSecond(),
        one.messagesDroppedPerSecond() + other.messagesDroppedPerSecond(),
        one.bytesInPerSecond() + other.bytesInPerSecond(),
        one.bytesOutPerSecond() + other.bytesOutPerSecond());
  }

  private static List<Long> byQos(List<Long> one, List<Long> other) {
    return IntStream.range(0, one.size()).mapToObj(qos -> one.get(qos) + other.get(qos)).toList();
  }

  public static RulesTried ofTrials(NodeAnswers<RulesTried> parts) {
    List<RulesTried> all = parts.answers();
    return new RulesTried(
        all.stream().mapToInt(RulesTried::checkedSubscriptions).sum(),
        all.stream().mapToInt(RulesTried::checkedPublishes).sum(),
        parts.missing() != null || all.stream().anyMatch(RulesTried::truncated),
        union(all, RulesTried::changes),
        parts.missing());
  }

  private static <A, T> List<T> union(List<A> parts, Function<A, List<T>> items) {
    return parts.stream().map(items).flatMap(List::stream).distinct().toList();
  }

  // ---- metrics

  public static Overview ofMetrics(Overview own, NodeAnswers<Overview> others) {
    var counters = new LinkedHashMap<>(own.counters());
    var gauges = new LinkedHashMap<>(own.gauges());
    var rates = new LinkedHashMap<>(own.rates());
    for (Overview other : others.answers()) {
      other.counters().forEach((name, count) -> counters.merge(name, count, Long::sum));
      other.rates().forEach((name, rate) -> rates.merge(name, rate, Double::sum));
      other.gauges().forEach((name, value) -> gauges.merge(name, value, Measures.ofCluster(name)));
    }
    return new Overview(
        own.time(), own.node(), own.uptimeSeconds(), counters, gauges, rates, others.missing());
  }

  public static History ofHistories(NodeAnswers<History> parts) {
    int stepSeconds = parts.answers().stream().mapToInt(History::stepSeconds).max().orElseThrow();
    List<History.Series> sums = new ArrayList<>();
    for (History.Series series : parts.answers().getFirst().series()) {
      int index = sums.size(); // all nodes have answered the same query
      List<NavigableMap<Long, Double>> all =
          parts.answers().stream().map(one -> points(one.series().get(index))).toList();
      sums.add(ofSeries(series.name(), all, TimeUnit.SECONDS.toMillis(stepSeconds)));
    }
    return new History(stepSeconds, sums, parts.missing());
  }

  private static NavigableMap<Long, Double> points(History.Series series) {
    var points = new TreeMap<Long, Double>();
    series.points().forEach(point -> points.put(point.get(0).asLong(), point.get(1).asDouble()));
    return points;
  }

  /// The nodes do not measure at the same moments. The longest series sets the times, and each node
  /// adds its nearest point.
  private static History.Series ofSeries(
      String name, List<NavigableMap<Long, Double>> nodes, long stepMillis) {
    ArrayNode points = Json.MAPPER.createArrayNode();
    for (long time : Collections.max(nodes, Comparator.comparingInt(Map::size)).keySet()) {
      double sum = 0;
      for (NavigableMap<Long, Double> node : nodes) {
        double nearest =
            node.subMap(time - stepMillis, true, time + stepMillis, true).entrySet().stream()
                .min(Comparator.comparingLong(point -> Math.abs(point.getKey() - time)))
                .map(Map.Entry::getValue)
                .orElse(0.0);
        sum = Measures.ofCluster(name).apply(sum, nearest);
      }
      points.addArray().add(time).add(sum);
    }
    return new History.Series(name, points);
  }
}

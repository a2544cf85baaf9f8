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

  public static AuthenticationSource of(AuthenticationSource first, AuthenticationSource other) {
    return new AuthenticationSource(
        first.name(),
        first.configured() || other.configured(),
        first.accepted() + other.accepted(),
        first.refused() + other.refused());
  }

  public static DropReason of(DropReason first, DropReason other) {
    return new DropReason(
        first.reason(), first.count() + other.count(), first.recorded() + other.recorded());
  }

  /// Merges two nodes' subscriber counts for a filter. Both counts include all persistent sessions
  /// of the cluster, so those are counted once. Only the clean sessions, which each node counts
  /// separately, are added up.
  public static Topic of(Topic first, Topic other) {
    int stored = Math.max(first.kept(), other.kept());
    int transients = first.subscribers() - first.kept() + other.subscribers() - other.kept();
    return new Topic(first.filter(), stored + transients, stored);
  }

  public static TopicMetrics of(TopicMetrics first, TopicMetrics other) {
    return new TopicMetrics(
        first.filter(),
        first.createdAt(),
        first.by(),
        first.messagesIn() + other.messagesIn(),
        first.messagesOut() + other.messagesOut(),
        first.messagesDropped() + other.messagesDropped(),
        byQos(first.in(), other.in()),
        byQos(first.out(), other.out()),
        first.bytesIn() + other.bytesIn(),
        first.bytesOut() + other.bytesOut(),
        first.messagesInPerSecond() + other.messagesInPerSecond(),
        first.messagesOutPerSecond() + other.messagesOutPerSecond(),
        first.messagesDroppedPerSecond() + other.messagesDroppedPerSecond(),
        first.bytesInPerSecond() + other.bytesInPerSecond(),
        first.bytesOutPerSecond() + other.bytesOutPerSecond());
  }

  private static List<Long> byQos(List<Long> first, List<Long> other) {
    return IntStream.range(0, first.size())
        .mapToObj(qos -> first.get(qos) + other.get(qos))
        .toList();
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

  public static Overview ofMetrics(Overview local, NodeAnswers<Overview> others) {
    var counters = new LinkedHashMap<>(local.counters());
    var gauges = new LinkedHashMap<>(local.gauges());
    var rates = new LinkedHashMap<>(local.rates());
    for (Overview other : others.answers()) {
      other.counters().forEach((name, count) -> counters.merge(name, count, Long::sum));
      other.rates().forEach((name, rate) -> rates.merge(name, rate, Double::sum));
      other.gauges().forEach((name, value) -> gauges.merge(name, value, Measures.ofCluster(name)));
    }
    return new Overview(
        local.time(),
        local.node(),
        local.uptimeSeconds(),
        counters,
        gauges,
        rates,
        others.missing());
  }

  public static History ofHistories(NodeAnswers<History> parts) {
    int stepSeconds = parts.answers().stream().mapToInt(History::stepSeconds).max().orElseThrow();
    List<History.Series> sums = new ArrayList<>();
    for (History.Series series : parts.answers().getFirst().series()) {
      // every node responded to the same query, so the series are in the same order
      int index = sums.size();
      List<NavigableMap<Long, Double>> all =
          parts.answers().stream().map(history -> points(history.series().get(index))).toList();
      sums.add(ofSeries(series.name(), all, TimeUnit.SECONDS.toMillis(stepSeconds)));
    }
    return new History(stepSeconds, sums, parts.missing());
  }

  private static NavigableMap<Long, Double> points(History.Series series) {
    var points = new TreeMap<Long, Double>();
    series.points().forEach(point -> points.put(point.get(0).asLong(), point.get(1).asDouble()));
    return points;
  }

  /// Sums a series across nodes. The nodes do not sample at the same times, so the longest series
  /// provides the timestamps, and each node contributes its nearest point.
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

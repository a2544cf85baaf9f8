package io.relais.systemtests.sinks;

import io.relais.node.loader.ConfigurationLoader;
import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Point;
import io.relais.spi.Point.Field;
import io.relais.spi.Sink;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Writes batches to a sink, and records the refused points and the last reason.
final class Writing implements AutoCloseable {
  static final long TIME = 1_750_000_000_000_000_000L;
  static final Duration TIMEOUT = Duration.ofMinutes(1);

  private final Sink sink;
  final List<Point> refused = new ArrayList<>();
  int rejected;
  String reason = "";

  Writing(Sink.Settings destination) {
    sink = destination.open();
  }

  static Point point(long nanos, String device, Field... fields) {
    return point(nanos, Map.of("device", device), fields);
  }

  static Point point(long nanos, Map<String, String> tags, Field... fields) {
    return new Point(TIME + nanos, new TreeMap<>(tags), List.of(fields));
  }

  /// Returns points that are one nanosecond apart, with the field `n` counting up from 0.
  static List<Point> numbered(String device, int count) {
    return IntStream.range(0, count).mapToObj(i -> point(i, device, Field.of("n", i))).toList();
  }

  /// Returns all strings of one to three characters from a set of characters that are special in
  /// line protocol, SQL or JSON.
  static List<String> hostileStrings() {
    List<String> parts = List.of("", "a", "\\", "\"", "'", ",", "=", " ", "\n", "\0", "?", "😀");
    return parts.stream()
        .flatMap(a -> parts.stream().flatMap(b -> parts.stream().map(c -> a + b + c)))
        .filter(text -> !text.isEmpty())
        .distinct()
        .toList();
  }

  void write(String measurement, Point... points) throws IOException, InterruptedException {
    write(measurement, List.of(points));
  }

  void write(String measurement, List<Point> points) throws IOException, InterruptedException {
    sink.write(
        new StreamBatch(measurement, 1, 0, points.size(), 0, 0, points, List.of()),
        new Sink.Rejections() {
          @Override
          public void add(int count, String countReason) {
            throw new AssertionError(
                count + " points were only counted, so Relais cannot keep them: " + countReason);
          }

          @Override
          public void refuse(Point point, String refusalReason) {
            refused.add(point);
            rejected++;
            reason = refusalReason;
          }
        });
  }

  @Override
  public void close() {
    sink.close();
  }

  /// Returns the sink settings as loaded by the configuration loader.
  ///
  /// @param keys the sink's settings, each as `key=value`
  static Sink.Settings configured(Duration timeout, String... keys) {
    List<String> set =
        Stream.concat(Stream.of(keys), Stream.of("timeout=" + timeout.toMillis() + "ms"))
            .map(key -> "telemetry.sinks.db." + key)
            .toList();
    var sources = new ConfigurationLoader.Sources(null, Map.of(), List.of(), set);
    return ConfigurationLoader.load(sources)
        .configuration()
        .telemetry()
        .sinks()
        .values()
        .iterator()
        .next()
        .settings();
  }
}

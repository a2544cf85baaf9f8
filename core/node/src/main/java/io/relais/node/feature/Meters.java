package io.relais.node.feature;

import java.util.stream.Stream;

/// Takes the current values of metrics. One that is not reported again disappears.
public interface Meters {
  enum Type {
    COUNTER,
    GAUGE
  }

  /// @param name with dots, without `relais.`
  /// @param tags names and values in turn
  void report(Type type, String name, String description, long value, String... tags);

  default void counter(String name, String description, long value, String... tags) {
    report(Type.COUNTER, name, description, value, tags);
  }

  default void gauge(String name, String description, long value, String... tags) {
    report(Type.GAUGE, name, description, value, tags);
  }

  /// For the metrics of one thing among several, like `sink.points.written{sink=NAME}`.
  default Meters of(String kind, String which) {
    return (type, name, description, value, tags) ->
        report(
            type,
            kind + "." + name,
            description,
            value,
            Stream.concat(Stream.of(kind, which), Stream.of(tags)).toArray(String[]::new));
  }
}

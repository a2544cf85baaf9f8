package io.relais.node.feature;

import java.util.stream.Stream;

/// Receives the current values of metrics. A metric that is no longer reported disappears.
public interface Meters {
  enum Type {
    COUNTER,
    GAUGE
  }

  /// @param name the dotted metric name, without the `relais.` prefix
  /// @param tags alternating tag names and values
  void report(Type type, String name, String description, long value, String... tags);

  default void counter(String name, String description, long value, String... tags) {
    report(Type.COUNTER, name, description, value, tags);
  }

  default void gauge(String name, String description, long value, String... tags) {
    report(Type.GAUGE, name, description, value, tags);
  }

  /// Returns a view that prefixes and tags metrics for one of several instances, as in
  /// `sink.points.written{sink=NAME}`.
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

package io.relais.node.loader;

import io.relais.spi.Sink;
import io.relais.spi.Source;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Loads settings in the form that `--set` accepts, using the plugins on the class path.
public final class Configured {
  private Configured() {}

  /// Loads the configuration with the given settings in `section`.
  ///
  /// @param keys `key=value` pairs, separated by spaces
  public static Loaded load(String section, String keys) {
    List<String> set = Stream.of(keys.split(" ")).map(key -> section + "." + key).toList();
    return ConfigurationLoader.load(
        new ConfigurationLoader.Sources(null, Map.of(), List.of(), set));
  }

  public static Sink.Settings sink(String keys) {
    return Objects.requireNonNull(
            load("telemetry.sinks.db", keys).configuration().telemetry().sinks().get("db"))
        .settings();
  }

  public static Source.Settings source(String keys) {
    return Objects.requireNonNull(
            load("telemetry.sources.in", keys).configuration().telemetry().sources().get("in"))
        .settings();
  }
}

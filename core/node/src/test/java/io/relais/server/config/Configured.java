package io.relais.server.config;

import io.relais.spi.Sink;
import io.relais.spi.Source;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// Reads keys as `--set` gives them, with the plugins on the class path.
public final class Configured {
  private Configured() {}

  /// @param keys `key=value`, separated by spaces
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

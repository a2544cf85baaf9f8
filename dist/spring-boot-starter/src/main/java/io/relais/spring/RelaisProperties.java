package io.relais.spring;

import io.relais.embedded.RelaisBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The properties below `relais`.
///
/// @param enabled false: no broker starts
/// @param port of 127.0.0.1 for MQTT; by default, a free one
/// @param listen further listeners, like `0.0.0.0:1883`
/// @param data a folder that keeps sessions and messages; by default, they are in memory
/// @param dashboardPort of 127.0.0.1; by default, there is no dashboard
/// @param configFile a configuration file of Relais
/// @param settings any keys of Relais, like `relais.settings.limits.payload-bytes`
@ConfigurationProperties(prefix = "relais", ignoreUnknownFields = false)
record RelaisProperties(
    @Nullable Boolean enabled,
    @Nullable Integer port,
    @DefaultValue List<String> listen,
    @Nullable String data,
    @Nullable Integer dashboardPort,
    @Nullable String configFile,
    @DefaultValue Map<String, String> settings) {
  void applyTo(RelaisBuilder builder) {
    Optional.ofNullable(port).ifPresent(builder::port);
    listen.forEach(builder::listen);
    Optional.ofNullable(data).map(Path::of).ifPresent(builder::data);
    Optional.ofNullable(dashboardPort).ifPresent(builder::dashboard);
    Optional.ofNullable(configFile).map(Path::of).ifPresent(builder::configFile);
    settings.forEach(builder::set);
  }
}

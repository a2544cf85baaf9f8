package io.relais.spring;

import io.relais.embedded.RelaisBuilder;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/// The `relais.*` properties. Their descriptions are in `spring-configuration-metadata.json`.
@ConfigurationProperties(prefix = "relais", ignoreUnknownFields = false)
record RelaisProperties(
    @Nullable Boolean enabled,
    @Nullable Integer port,
    @DefaultValue List<String> listen,
    @Nullable String data,
    @Nullable Integer dashboardPort,
    @Nullable String configFile,
    @DefaultValue Map<String, String> settings,
    boolean openEarly) {
  void applyTo(RelaisBuilder builder) {
    Optional.ofNullable(port).ifPresent(builder::port);
    listen.forEach(builder::listen);
    Optional.ofNullable(data).map(Path::of).ifPresent(builder::data);
    Optional.ofNullable(dashboardPort).ifPresent(builder::dashboard);
    Optional.ofNullable(configFile).map(Path::of).ifPresent(builder::configFile);
    settings.forEach(builder::set);
  }
}

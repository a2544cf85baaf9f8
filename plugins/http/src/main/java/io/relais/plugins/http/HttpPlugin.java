package io.relais.plugins.http;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// The HTTP-based extensions: sinks for InfluxDB and for any service that accepts JSON, and a
/// permission source.
public final class HttpPlugin implements Plugin {
  @Override
  public String name() {
    return "http";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(
        new Extension("influxdb", "InfluxDB", InfluxSinkSettings.class),
        new Extension("http", "HTTP", HttpSinkSettings.class),
        new Extension("http", "Permissions from a web service", HttpPermissionsSettings.class));
  }
}

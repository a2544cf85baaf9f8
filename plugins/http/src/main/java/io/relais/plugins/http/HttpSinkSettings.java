package io.relais.plugins.http;

import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Sink;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.Endpoint;
import java.io.IOException;

/// The settings of a sink for a service that accepts batches of points as JSON.
public record HttpSinkSettings(
    @Key(
            value = "URL of the service. Use `https`, or `http` for a service on this machine.",
            example = "https://example.com/points")
        String url,
    @Embedded HttpKeys http)
    implements Sink.Settings {
  public HttpSinkSettings {
    var violations = new Violations();
    http.check(violations);
    violations.throwIfAny();
  }

  Endpoint endpoint() {
    return http.endpoint("Bearer");
  }

  @Override
  public String address() {
    return endpoint().address();
  }

  @Override
  public Sink open() {
    return new HttpSink(endpoint());
  }

  @Override
  public String test() throws IOException, InterruptedException {
    try (var sink = new HttpSink(endpoint())) {
      sink.check("");
      return address() + " accepted an empty batch.";
    }
  }

  @Override
  public String toString() {
    return "HttpSinkSettings[%s]".formatted(address());
  }
}

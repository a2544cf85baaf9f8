package io.relais.telemetry.sink;

import java.io.IOException;

/// A service that takes batches of points as JSON.
public record HttpDestination(Endpoint endpoint) implements Destination {
  @Override
  public String type() {
    return "http";
  }

  @Override
  public String address() {
    return endpoint.address();
  }

  @Override
  public Sink open() {
    return new HttpSink(endpoint);
  }

  @Override
  public String test() throws IOException, InterruptedException {
    try (var sink = new HttpSink(endpoint)) {
      sink.check("");
      return address() + " accepted a batch without points.";
    }
  }
}

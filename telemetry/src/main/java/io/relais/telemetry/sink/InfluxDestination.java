package io.relais.telemetry.sink;

import java.io.IOException;

/// A database in InfluxDB.
///
/// @param version 1, 2 or 3
/// @param database in version 2, the bucket
/// @param org only for version 2
public record InfluxDestination(Endpoint endpoint, int version, String database, String org)
    implements Destination {
  @Override
  public String type() {
    return "influxdb";
  }

  @Override
  public String address() {
    return endpoint.address() + "/" + database;
  }

  @Override
  public Sink open() {
    return new InfluxSink(this);
  }

  @Override
  public String test() throws IOException, InterruptedException {
    try (var sink = new InfluxSink(this)) {
      sink.check();
      return "InfluxDB at %s accepts writes to '%s'.".formatted(endpoint.address(), database);
    }
  }
}

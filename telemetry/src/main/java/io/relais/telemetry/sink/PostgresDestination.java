package io.relais.telemetry.sink;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// A schema in PostgreSQL, with or without TimescaleDB.
///
/// @param verified whether the server must use TLS and have a certificate for the host
/// @param ca the authorities to trust; null: those of the JDK
/// @param timeout for a transaction, including the time to connect
public record PostgresDestination(
    String host,
    int port,
    String database,
    String schema,
    String username,
    Secret password,
    boolean verified,
    @Nullable Path ca,
    Duration timeout)
    implements Destination {
  @Override
  public String type() {
    return "postgresql";
  }

  @Override
  public String address() {
    return "postgresql://" + host + ":" + port + "/" + database;
  }

  @Override
  public Sink open() {
    return new PostgresSink(this);
  }

  @Override
  public String test() throws IOException, InterruptedException {
    try (var sink = new PostgresSink(this)) {
      return sink.check();
    }
  }
}

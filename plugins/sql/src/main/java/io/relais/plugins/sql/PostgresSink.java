package io.relais.plugins.sql;

import io.relais.spi.Batch;
import io.relais.spi.Sink;
import java.io.IOException;

/// An [SqlSink] for PostgreSQL.
public final class PostgresSink implements Sink {
  private final SqlSink sink;

  /// @param isVerified whether the server must use TLS and have a certificate for the host
  public PostgresSink(PostgresSinkSettings destination, boolean isVerified) {
    sink =
        new SqlSink(
            "PostgreSQL",
            destination.address(),
            destination.timeout(),
            new PostgresDialect(destination, isVerified));
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    sink.write(batch, rejections);
  }

  public String check() throws IOException, InterruptedException {
    return sink.check();
  }

  @Override
  public void close() {
    sink.close();
  }
}

package io.relais.features.influxql;

import io.relais.features.telemetry.database.Databases;
import io.relais.rules.history.QueryException;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/// Handles `/write`, and also `/api/v2/write` in the way that InfluxDB 1.8 implements it. Telegraf
/// drops a batch after any 4xx status, so every temporary problem is reported with status 503.
///
/// Owner: any thread that may block.
record WriteEndpoint(Databases databases, boolean isVersion2) implements InfluxEndpoint {
  @Override
  public List<Permission> permissions() {
    return List.of(WRITE);
  }

  @Override
  public boolean takesData() {
    return true;
  }

  @Override
  public Object error(String message) {
    return isVersion2
        ? Map.of("error", message, "message", message)
        : InfluxEndpoint.super.error(message);
  }

  @Override
  public void handle(Request request, OutputStream response) throws InterruptedException {
    String database = database(request.parameters());
    long unitNanos = unitNanos(request.parameters().getOrDefault("precision", ""));
    String error;
    try {
      error = databases.write(database, request.data(), request.dataBytes(), unitNanos).error();
    } catch (IOException e) {
      throw ApiException.unavailable("the points cannot be stored now: " + e.getMessage());
    }
    if (error != null) {
      throw ApiException.badRequest(error);
    }
  }

  private String database(Map<String, String> parameters) {
    String[] bucket = parameters.getOrDefault("bucket", "").split("/", 2);
    var target =
        isVersion2
            ? new Namespace(bucket[0], bucket.length == 2 ? bucket[1] : "")
            : new Namespace(parameters.getOrDefault("db", ""), parameters.getOrDefault("rp", ""));
    if (target.database().isEmpty()) {
      throw ApiException.badRequest(isVersion2 ? "bucket is required" : "database is required");
    }
    if (!target.isDatabase()) {
      throw ApiException.forbidden(
          "the database %s shows the data rules, and is read-only; write to a database that CREATE DATABASE has added"
              .formatted(target.database()));
    }
    if (!databases.exists(target.database())) {
      throw ApiException.notFound("database not found: \"" + target.database() + "\"");
    }
    try {
      target.requireRetentionPolicy(databases);
    } catch (QueryException e) {
      throw ApiException.badRequest(String.valueOf(e.getMessage()));
    }
    return target.database();
  }

  private static long unitNanos(String precision) {
    return switch (precision) {
      case "", "n", "ns" -> 1;
      case "u", "us", "µ", "µs" -> 1_000;
      case "ms", "s", "m", "h" -> TimeLiterals.unitNanos(precision);
      default ->
          throw ApiException.badRequest(
              "invalid precision '" + precision + "'; use ns, u, ms, s, m or h");
    };
  }
}

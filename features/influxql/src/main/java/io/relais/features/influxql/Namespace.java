package io.relais.features.influxql;

import static java.util.stream.Collectors.joining;

import io.relais.telemetry.history.QueryException;
import io.relais.telemetry.rule.Rule;
import java.util.List;
import java.util.stream.Stream;

/// The database and the retention policy that a request specifies. An empty name means the default.
record Namespace(String database, String retentionPolicy) {
  static final String RETENTION_POLICY = "autogen";

  Namespace withDatabase(String name) {
    return new Namespace(name, retentionPolicy);
  }

  /// Whether this names a database other than the default one. The default database contains the
  /// points that data rules have recorded from MQTT messages. Any other database holds points that
  /// InfluxDB clients have written.
  boolean isDatabase() {
    return !database.isEmpty() && !database.equals(Rule.DEFAULT_DATABASE);
  }

  /// @param databases the names of all databases except the default database
  void requireExists(List<String> databases) {
    if (isDatabase() && !databases.contains(database)) {
      throw new QueryException(
          "database not found: "
              + database
              + "; use "
              + Stream.concat(Stream.of(Rule.DEFAULT_DATABASE), databases.stream())
                  .collect(joining(" or ")));
    }
    requireRetentionPolicy();
  }

  void requireRetentionPolicy() {
    if (!retentionPolicy.isEmpty() && !retentionPolicy.equals(RETENTION_POLICY)) {
      throw new QueryException(
          "retention policy not found: " + retentionPolicy + "; use " + RETENTION_POLICY);
    }
  }
}

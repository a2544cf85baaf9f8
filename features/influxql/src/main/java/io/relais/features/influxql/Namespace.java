package io.relais.features.influxql;

import static java.util.stream.Collectors.joining;

import io.relais.features.telemetry.database.Databases;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.Rule;
import java.util.stream.Stream;

/// The database and the retention policy that a request specifies. An empty name means the default.
record Namespace(String database, String retentionPolicy) {
  static final Namespace DEFAULT = new Namespace("", "");

  Namespace withDatabase(String name) {
    return new Namespace(name, retentionPolicy);
  }

  /// Whether this names a database other than the default one. The default database contains the
  /// points that data rules have recorded from MQTT messages. Any other database holds points that
  /// InfluxDB clients have written.
  boolean isDatabase() {
    return !database.isEmpty() && !database.equals(Rule.DEFAULT_DATABASE);
  }

  void requireExists(Databases databases) {
    if (isDatabase() && !databases.names().contains(database)) {
      throw new QueryException(
          "database not found: "
              + database
              + "; use "
              + Stream.concat(Stream.of(Rule.DEFAULT_DATABASE), databases.names().stream())
                  .collect(joining(" or ")));
    }
    requireRetentionPolicy(databases);
  }

  /// Returns the name under which the database lists its only retention policy.
  String ownRetentionPolicy(Databases databases) {
    return isDatabase() ? databases.retentionPolicy(database) : Rule.DEFAULT_RETENTION_POLICY;
  }

  void requireRetentionPolicy(Databases databases) {
    if (retentionPolicy.isEmpty() || retentionPolicy.equals(Rule.DEFAULT_RETENTION_POLICY)) {
      return;
    }
    String own = ownRetentionPolicy(databases);
    if (!retentionPolicy.equals(own)) {
      throw new QueryException(
          "retention policy not found: %s; use %s%s"
              .formatted(
                  retentionPolicy,
                  own,
                  isDatabase() ? ", or set retention-policy in the rule of the database" : ""));
    }
  }
}

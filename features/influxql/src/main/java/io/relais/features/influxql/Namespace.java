package io.relais.features.influxql;

import io.relais.telemetry.history.QueryFailure;

/// The database and the retention policy that a request names. An empty name means the default.
record Namespace(String database, String retentionPolicy) {
  static final String DATABASE = "relais";
  static final String RETENTION_POLICY = "autogen";

  Namespace withDatabase(String name) {
    return new Namespace(name, retentionPolicy);
  }

  void requireExists() {
    if (!database.isEmpty() && !database.equals(DATABASE)) {
      throw new QueryFailure("database not found: " + database + "; use " + DATABASE);
    }
    if (!retentionPolicy.isEmpty() && !retentionPolicy.equals(RETENTION_POLICY)) {
      throw new QueryFailure(
          "retention policy not found: " + retentionPolicy + "; use " + RETENTION_POLICY);
    }
  }
}

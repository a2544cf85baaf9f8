package io.relais.api;

/// An SQL query on the history. Accepted by `POST /api/v1/history/sql` and `POST
/// /api/v1/history/sql/export`.
///
/// @param sql One SELECT statement in DuckDB's dialect. Each measurement (the points that one data
///   rule has recorded) is a table whose columns are `time`, its tags and its fields.
public record SqlQuery(String sql) {}

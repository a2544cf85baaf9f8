package io.relais.api;

/// @param sql one SELECT statement
public record SqlQuery(String sql) {}

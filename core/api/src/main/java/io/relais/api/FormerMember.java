package io.relais.api;

/// A member that has lost its tenant. Its clients are refused until it gets another tenant, or an
/// administrator releases it.
///
/// @param tenant the last one that it had
/// @param kind `user`, `group` or `listener`
public record FormerMember(String tenant, String kind, String name) {}

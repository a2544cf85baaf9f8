package io.relais.api;

import java.util.List;

/// An MQTT user with a password. Listed by `GET /api/v1/users`, and returned by `POST
/// /api/v1/users`.
///
/// @param username The user name.
/// @param source Where the user is defined: `store` (managed through the API) or `file` (in the
///   password file, which the API cannot change).
/// @param groups The user's groups, which access rules can refer to. Empty for a user from the
///   password file.
/// @param scram Whether the user can log in with SCRAM-SHA-256.
public record User(String username, String source, List<String> groups, boolean scram) {}

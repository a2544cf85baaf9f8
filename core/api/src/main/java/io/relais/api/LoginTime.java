package io.relais.api;

/// An estimate of how long one node needs to check every MQTT user's password once, as when all
/// clients reconnect after a restart. Returned by `GET /api/v1/users/login-time`.
///
/// @param users The number of MQTT users, counting those managed through the API and those in
///   `authentication.password-file`.
/// @param slowUsers The number of users with a slow password hash, such as Argon2id.
/// @param seconds The estimated time, in seconds, based on the most recent password checks. It
///   excludes TLS handshakes and session setup.
public record LoginTime(int users, int slowUsers, long seconds) {}

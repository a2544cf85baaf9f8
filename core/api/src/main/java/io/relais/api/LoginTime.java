package io.relais.api;

/// How long this node needs to check the passwords of all users once, as after a restart.
///
/// @param users those in the store and in `authentication.password-file`
/// @param slowUsers those with a slow hash, like Argon2id
/// @param seconds an estimate from the latest checks. It leaves out TLS and the sessions
public record LoginTime(int users, int slowUsers, long seconds) {}

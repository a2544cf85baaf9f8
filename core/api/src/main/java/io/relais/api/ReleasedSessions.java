package io.relais.api;

/// The response of `POST /api/v1/sessions/release`.
///
/// @param sessions The number of sessions that belonged to the user, and now have no owner.
public record ReleasedSessions(int sessions) {}

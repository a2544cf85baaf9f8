package io.relais.api;

/// The request of `POST /api/v1/sessions/release`.
///
/// @param owner The user whose sessions are released.
public record SessionRelease(String owner) {}

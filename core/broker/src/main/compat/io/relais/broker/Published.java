package io.relais.broker;

/// Kept for compatibility with release 5b12257.
///
/// @deprecated use [Messages#publish]
@Deprecated
public record Published(int matched, AckLevel level) {}

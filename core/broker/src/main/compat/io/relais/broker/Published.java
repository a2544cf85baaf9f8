package io.relais.broker;

/// As in release 5b12257.
///
/// @deprecated use [Messages#publish]
@Deprecated
public record Published(int matched, AckLevel level) {}

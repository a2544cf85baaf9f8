package io.relais.api;

/// Keeps an alarm from its channels, also if it ends and comes again.
///
/// @param seconds 0 ends the muting
public record AlarmMute(long seconds) {}

package io.relais.api;

/// The result of a test of a sink, a bridge or another entry of the configuration.
///
/// @param detail what has answered, or what is wrong
public record SinkCheck(boolean works, String detail, long millis) {}

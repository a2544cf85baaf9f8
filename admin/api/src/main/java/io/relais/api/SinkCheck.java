package io.relais.api;

/// The result of a test of a sink.
///
/// @param detail what has answered, or what is wrong
public record SinkCheck(boolean works, String detail, long millis) {}

package io.relais.broker.view;

/// A client has sent control characters, and the broker has allowed it.
///
/// @param topic of the message or will. If it has none of them, a property has
/// @param millis in log time
public record ControlCharacterUse(String clientId, String topic, long millis) {}

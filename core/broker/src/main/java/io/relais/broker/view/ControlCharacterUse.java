package io.relais.broker.view;

/// A case in which a client sent control characters and the broker allowed them.
///
/// @param topic the topic of the message or will. If the topic has no control characters, they were
///   in a property
/// @param millis when this happened, on the store's clock
public record ControlCharacterUse(String clientId, String topic, long millis) {}

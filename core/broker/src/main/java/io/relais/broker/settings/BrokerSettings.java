package io.relais.broker.settings;

import io.relais.broker.limit.MessageLimits;

/// The broker settings that can change at runtime, except the settings of listeners. [NodeSettings]
/// has the settings that need a restart.
///
/// @param logsRefusals whether to log why clients cannot connect
/// @param logsConnections whether to log each connect and disconnect
/// @param narrowsFilters whether a client may subscribe to a filter that also matches topics that
///   it may not read
public record BrokerSettings(
    LimitsConfiguration limits,
    MqttConfiguration mqtt,
    boolean logsRefusals,
    boolean logsConnections,
    boolean narrowsFilters) {
  /// The explanation for a refusal caused by [MqttConfiguration#refusesControlCharacters].
  public static final String CONTROL_CHARACTERS = MessageLimits.CONTROL_CHARACTERS;

  /// The largest possible packet, including its fixed header.
  public static final int PACKET_BYTES_MAX = 268_435_460;

  /// The maximum size of a packet without its payload.
  public static final int PACKET_OVERHEAD_BYTES = MessageLimits.OVERHEAD_BYTES;

  public MessageLimits messageLimits() {
    return messageLimits(limits, mqtt);
  }

  public static MessageLimits messageLimits(LimitsConfiguration limits, MqttConfiguration mqtt) {
    return new MessageLimits(
        limits.payloadBytes(),
        MessageLimits.PAYLOAD_SETTING,
        limits.topicLevels(),
        mqtt.refusesControlCharacters());
  }
}

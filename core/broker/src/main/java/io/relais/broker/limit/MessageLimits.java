package io.relais.broker.limit;

import io.relais.protocol.PacketDecoder;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Topics;
import io.relais.storage.Message;
import org.jspecify.annotations.Nullable;

/// The limits on a single message. Every entrance calls [#check] with its finished message. A
/// PUBLISH is the exception: it is checked in parts while it is read, without a copy.
///
/// @param payloadSetting the name of the setting that determines `payloadBytes`
public record MessageLimits(
    int payloadBytes, String payloadSetting, int topicLevels, boolean refusesControlCharacters) {
  public static final String PAYLOAD_SETTING = "limits.payload-bytes";

  /// The maximum size of a message without its payload.
  public static final int OVERHEAD_BYTES = 192 * 1024;

  public static final String CONTROL_CHARACTERS =
      "the topic or a property contains control characters (mqtt.control-characters)";

  /// A limit that a message exceeds. Trying again does not help.
  ///
  /// @param reason `PACKET_TOO_LARGE` or `TOPIC_NAME_INVALID`
  public record Violation(ReasonCode reason, String detail) {}

  /// Returns these limits with the payload limit of a listener.
  public MessageLimits withPayload(int bytes, String setting) {
    return new MessageLimits(bytes, setting, topicLevels, refusesControlCharacters);
  }

  /// @return null if the message is within all limits
  public @Nullable Violation check(Message message) {
    Violation violation = checkSize(message);
    if (violation == null) {
      violation = checkTopic(message.topic());
    }
    if (violation == null
        && refusesControlCharacters
        && !Topics.isPortable(PacketDecoder.trustedProperties(message.properties()))) {
      violation = new Violation(ReasonCode.TOPIC_NAME_INVALID, CONTROL_CHARACTERS);
    }
    return violation;
  }

  /// Like [#check], but lets an operator delete a retained message whose topic is no longer
  /// allowed.
  public @Nullable Violation checkAllowingDeletion(Message message) {
    return message.retain() && message.payload().length == 0 ? checkSize(message) : check(message);
  }

  private @Nullable Violation checkSize(Message message) {
    int length = message.payload().length;
    if (length > payloadBytes) {
      return new Violation(
          ReasonCode.PACKET_TOO_LARGE, payloadTooLarge(length, payloadBytes, payloadSetting));
    }
    long bytes = (long) length + message.topicBytes().length + message.properties().length;
    long bytesMax = (long) payloadBytes + OVERHEAD_BYTES;
    return bytes <= bytesMax
        ? null
        : new Violation(
            ReasonCode.PACKET_TOO_LARGE,
            "The message has %d bytes with its topic and properties, the limit is %d (%s plus %d KiB)"
                .formatted(bytes, bytesMax, payloadSetting, OVERHEAD_BYTES >> 10));
  }

  public static String payloadTooLarge(int bytes, int bytesMax, String setting) {
    return "The payload has %d bytes, the limit is %d (%s)".formatted(bytes, bytesMax, setting);
  }

  /// @return null if the topic is valid and within the limits
  public @Nullable Violation checkTopic(String topic) {
    String problem = Topics.problemWithName(topic);
    if (problem == null) {
      problem = problemWithLevels(topic, topicLevels);
    }
    if (problem == null && refusesControlCharacters && !Topics.isPortable(topic)) {
      problem = CONTROL_CHARACTERS;
    }
    return problem == null ? null : new Violation(ReasonCode.TOPIC_NAME_INVALID, problem);
  }

  public static @Nullable String problemWithLevels(String topic, int levelsMax) {
    int levels = Topics.levels(topic);
    return levels <= levelsMax
        ? null
        : "The topic has %d levels, the limit is %d (limits.topic-levels)"
            .formatted(levels, levelsMax);
  }
}

package io.relais.rules.rule;

import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.storage.ArrivalStamp;
import io.relais.storage.Births;
import io.relais.storage.Message;
import io.relais.storage.StreamBlock;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// A message as a data rule receives it.
///
/// @param nanos the arrival time, in nanoseconds since 1970
/// @param births takes the topic of a Sparkplug birth message, and returns the metric definitions
///   from the birth that was current when this message arrived, or an empty string if they are
///   unknown
/// @param stamp the time at which the message reached its first broker, or null if the message has
///   no [ArrivalStamp] that can be trusted
public record Arrival(
    Message message, long nanos, UnaryOperator<String> births, @Nullable String stamp) {
  private static final long NANOS_PER_MILLI = 1_000_000;
  private static final PayloadTime STAMPS = new PayloadTime(null, null, null);

  public Arrival(Message message, long nanos, UnaryOperator<String> births) {
    this(message, nanos, births, null);
  }

  public static Arrival of(StreamBlock.Entry entry, long stream, Births births) {
    return of(entry, topic -> births.at(topic, stream, entry.offset()));
  }

  public static Arrival of(StreamBlock.Entry entry, UnaryOperator<String> births) {
    return new Arrival(entry.message(), nanosOf(entry.arrivalMillis(), entry.offset()), births);
  }

  /// Returns the time of a point that has none of its own.
  public static long nanosOf(long arrivalMillis, long offset) {
    // Use the message's offset (its sequence number among the rule's stored messages) as the
    // sub-millisecond part, so that messages from the same millisecond get different times. Unlike
    // a clock, the offset gives the same time on every retry and on every node.
    return arrivalMillis * NANOS_PER_MILLI + offset % NANOS_PER_MILLI;
  }

  public static Arrival now(Message message, UnaryOperator<String> births) {
    return new Arrival(message, System.currentTimeMillis() * NANOS_PER_MILLI, births);
  }

  /// Creates an `Arrival` with the current time from a topic and a payload, for example to preview
  /// a data rule on a sample message.
  public static Arrival now(
      String topic, byte[] payload, @Nullable String contentType, UnaryOperator<String> births) {
    Properties.Builder properties = Properties.builder();
    if (contentType != null) {
      properties.add(Property.CONTENT_TYPE, Texts.name(Texts.cut(contentType, Rule.NAME_MAX)));
    }
    return now(
        new Message(
            topic,
            Message.topicBytes(topic),
            payload,
            PacketEncoder.properties(properties.build()),
            0,
            false,
            0,
            null),
        births);
  }

  /// Takes the message's [ArrivalStamp], for which the caller vouches.
  public Arrival withStamp() {
    return new Arrival(message, nanos, births, ArrivalStamp.of(message));
  }

  /// Returns the time of the stamp, or `nanos` if there is none.
  ///
  /// @throws Unreadable if the stamp is no time, or comes from a wrong clock
  public long stampedNanos() throws Unreadable {
    try {
      return stamp == null ? nanos : STAMPS.nanos(stamp, nanos);
    } catch (Unreadable e) {
      throw new Unreadable(
          Unreadable.Reason.WRONG_CLOCK,
          "The message's relais-time is \"%s\". Check the clock of the broker that first received it."
              .formatted(Texts.cut(String.valueOf(stamp), 40)));
    }
  }

  public String topic() {
    return message.topic();
  }

  public long millis() {
    return nanos / NANOS_PER_MILLI;
  }

  public @Nullable String contentType() {
    return message.properties().length == 0
        ? null
        : PacketDecoder.trustedProperties(message.properties()).string(Property.CONTENT_TYPE);
  }
}

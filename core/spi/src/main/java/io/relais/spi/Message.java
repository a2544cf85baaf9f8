package io.relais.spi;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An MQTT message with its MQTT 5 properties.
///
/// Create a message with one of the `of` methods. Each `with` method returns a changed copy:
///
/// ```java
/// Message message = Message.of("lamp/set", "on").withQos(1).withRetain(true);
/// ```
///
/// This class is immutable and thread-safe. Byte arrays are copied on the way in and on the way
/// out. The topic and the size of a message are validated only when it is published.
public final class Message {
  /// An MQTT 5 user property. A message can have several properties with the same name.
  ///
  /// @param name The name of the property.
  /// @param value The value of the property.
  public record UserProperty(String name, String value) {}

  private record Header(
      @Nullable String contentType,
      @Nullable String responseTopic,
      byte @Nullable [] correlationData,
      List<UserProperty> user) {}

  private record Extras(
      @Nullable Duration expiry, boolean isUtf8, @Nullable String sender, boolean isStored) {}

  private final String topic;
  private final byte[] payload;
  private final int qos;
  private final boolean retain;
  private final Header header;
  private final Extras extras;

  private Message(
      String topic, byte[] payload, int qos, boolean retain, Header header, Extras extras) {
    if (qos < 0 || qos > 2) {
      throw new IllegalArgumentException("The QoS is %d; it must be 0, 1 or 2".formatted(qos));
    }
    this.topic = Objects.requireNonNull(topic, "topic");
    this.payload = payload;
    this.qos = qos;
    this.retain = retain;
    this.header = header;
    this.extras = extras;
  }

  /// Returns a message with QoS 0, without the retain flag and without properties.
  ///
  /// @param topic The topic name.
  /// @param payload The payload, which is copied.
  public static Message of(String topic, byte[] payload) {
    return new Message(
        topic,
        payload.clone(),
        0,
        false,
        new Header(null, null, null, List.of()),
        new Extras(null, false, null, false));
  }

  /// Returns a message with a string payload, with QoS 0, without the retain flag and without
  /// properties.
  ///
  /// @param topic The topic name.
  /// @param text The payload, which is encoded as UTF-8.
  public static Message of(String topic, String text) {
    return of(topic, text.getBytes(UTF_8));
  }

  /// Returns the topic name.
  public String topic() {
    return topic;
  }

  /// Returns a copy of the payload.
  public byte[] payload() {
    return payload.clone();
  }

  /// Returns the payload decoded as UTF-8. Invalid bytes become the replacement character U+FFFD.
  public String text() {
    return new String(payload, UTF_8);
  }

  /// Returns the quality of service (QoS): 0, 1 or 2.
  public int qos() {
    return qos;
  }

  /// Returns whether the message has the MQTT retain flag. To tell a previously retained message
  /// from a newly published one, use [#isStored].
  public boolean retain() {
    return retain;
  }

  /// Returns the MQTT 5 Content Type, or null if the message has none.
  public @Nullable String contentType() {
    return header.contentType;
  }

  /// Returns the MQTT 5 Response Topic, or null if the message has none.
  public @Nullable String responseTopic() {
    return header.responseTopic;
  }

  /// Returns a copy of the MQTT 5 Correlation Data, or null if the message has none.
  public byte @Nullable [] correlationData() {
    return header.correlationData == null ? null : header.correlationData.clone();
  }

  /// Returns the MQTT 5 user properties in order, as an immutable list.
  public List<UserProperty> userProperties() {
    return header.user;
  }

  /// Returns how much longer the message may wait for a subscriber (the MQTT 5 Message Expiry
  /// Interval), or null if it never expires.
  public @Nullable Duration expiry() {
    return extras.expiry;
  }

  /// Returns whether the MQTT 5 Payload Format Indicator marks the payload as UTF-8.
  public boolean isUtf8() {
    return extras.isUtf8;
  }

  /// Returns the client ID of the publisher, or null if the message comes from an application, a
  /// plugin, the REST API or the broker itself. For a message from a [Source], the ID is
  /// `$source/NAME`.
  public @Nullable String sender() {
    return extras.sender;
  }

  /// Returns whether this is a retained message that was stored before the subscription began. In
  /// contrast, [#retain] is also true for a new message that was published with the retain flag.
  public boolean isStored() {
    return extras.isStored;
  }

  /// Returns a copy with another topic.
  public Message withTopic(String topic) {
    return new Message(topic, payload, qos, retain, header, extras);
  }

  /// Returns a copy with another payload. The copy's [#isUtf8] flag is false.
  public Message withPayload(byte[] payload) {
    return new Message(topic, payload.clone(), qos, retain, header, extras).withUtf8(false);
  }

  /// Returns a copy whose payload is a string encoded as UTF-8. The copy's [#isUtf8] flag is false,
  /// so call [#withUtf8] afterwards if you need the flag.
  public Message withPayload(String text) {
    return withPayload(text.getBytes(UTF_8));
  }

  /// Returns a copy with another QoS.
  ///
  /// @throws IllegalArgumentException If the QoS is not 0, 1 or 2.
  public Message withQos(int qos) {
    return new Message(topic, payload, qos, retain, header, extras);
  }

  /// Returns a copy with the retain flag set or cleared.
  public Message withRetain(boolean retain) {
    return new Message(topic, payload, qos, retain, header, extras);
  }

  /// Returns a copy with another Content Type.
  ///
  /// @param type The content type, such as `application/json`, or null to remove it.
  public Message withContentType(@Nullable String type) {
    return with(new Header(type, header.responseTopic, header.correlationData, header.user));
  }

  /// Returns a copy with another Response Topic.
  ///
  /// @param topic The response topic, or null to remove it.
  public Message withResponseTopic(@Nullable String topic) {
    return with(new Header(header.contentType, topic, header.correlationData, header.user));
  }

  /// Returns a copy with other Correlation Data.
  ///
  /// @param data The correlation data, which is copied, or null to remove it.
  public Message withCorrelationData(byte @Nullable [] data) {
    byte[] copy = data == null ? null : data.clone();
    return with(new Header(header.contentType, header.responseTopic, copy, header.user));
  }

  /// Returns a copy in which the given list replaces all user properties.
  public Message withUserProperties(List<UserProperty> all) {
    return with(
        new Header(
            header.contentType, header.responseTopic, header.correlationData, List.copyOf(all)));
  }

  /// Returns a copy with an additional user property at the end. Existing properties with the same
  /// name are kept.
  public Message withUserProperty(String name, String value) {
    return withUserProperties(
        Stream.concat(header.user.stream(), Stream.of(new UserProperty(name, value))).toList());
  }

  /// Returns a copy with another Message Expiry Interval.
  ///
  /// @param time How long the message may wait for a subscriber, or null for no limit.
  /// @throws IllegalArgumentException If the duration is negative, or longer than the MQTT limit of
  ///   4,294,967,295 seconds.
  public Message withExpiry(@Nullable Duration time) {
    if (time != null && (time.isNegative() || time.toSeconds() > 0xFFFF_FFFFL)) {
      throw new IllegalArgumentException(
          "The expiry is %s; it must be 0 to 4294967295 seconds".formatted(time));
    }
    return with(new Extras(time, extras.isUtf8, extras.sender, extras.isStored));
  }

  /// Returns a copy with the Payload Format Indicator set or cleared. A message that is marked as
  /// UTF-8 can be published only if its payload is valid UTF-8.
  public Message withUtf8(boolean isUtf8) {
    return with(new Extras(extras.expiry, isUtf8, extras.sender, extras.isStored));
  }

  /// Returns a copy with other values for [#sender] and [#isStored]. This method is meant for
  /// Relais itself, and for unit tests of listeners. Publishing a message ignores both values.
  ///
  /// @param sender The client ID of the publisher, or null if no client published the message.
  /// @param isStored Whether the message was retained before the subscription began.
  public Message withOrigin(@Nullable String sender, boolean isStored) {
    return with(new Extras(extras.expiry, extras.isUtf8, sender, isStored));
  }

  private Message with(Extras other) {
    return new Message(topic, payload, qos, retain, header, other);
  }

  private Message with(Header other) {
    return new Message(topic, payload, qos, retain, other, extras);
  }

  /// Compares the topic, payload, QoS, retain flag, content type, response topic, correlation data
  /// and user properties. [#expiry], [#isUtf8], [#sender] and [#isStored] are ignored.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Message that
        && topic.equals(that.topic)
        && Arrays.equals(payload, that.payload)
        && qos == that.qos
        && retain == that.retain
        && Objects.equals(contentType(), that.contentType())
        && Objects.equals(responseTopic(), that.responseTopic())
        && Arrays.equals(header.correlationData, that.header.correlationData)
        && header.user.equals(that.header.user);
  }

  /// Returns a hash code of the topic, payload, QoS and retain flag.
  @Override
  public int hashCode() {
    return Objects.hash(topic, Arrays.hashCode(payload), qos, retain);
  }

  /// Returns the topic, QoS, retain flag and payload size. The payload itself is not included.
  @Override
  public String toString() {
    return "Message[%s, qos=%d, retain=%s, %d bytes]".formatted(topic, qos, retain, payload.length);
  }
}

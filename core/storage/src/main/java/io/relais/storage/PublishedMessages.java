package io.relais.storage;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.Topics;
import io.relais.spi.Message.UserProperty;
import java.time.Duration;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Converts between internal messages and the messages of the public API (`io.relais.spi`).
public final class PublishedMessages {
  private static final int PROPERTY_BYTES_MAX = 65_535;

  private PublishedMessages() {}

  /// @param nowMillis the current time on the store's clock, for computing the remaining expiry
  ///   interval
  public static io.relais.spi.Message toSpi(Message message, long nowMillis) {
    Properties properties = PacketDecoder.trustedProperties(message.properties());
    return io.relais.spi.Message.of(message.topic(), message.payload())
        .withQos(message.qos())
        .withOrigin(message.publisher(), false)
        .withUtf8(properties.intValue(Property.PAYLOAD_FORMAT_INDICATOR, 0) == 1)
        .withExpiry(
            message.expiresAtMillis() == 0
                ? null
                : Duration.ofMillis(
                    Math.clamp(message.expiresAtMillis() - nowMillis, 0, 1_000 * 0xFFFF_FFFFL)))
        .withRetain(message.retain())
        .withContentType(properties.string(Property.CONTENT_TYPE))
        .withResponseTopic(properties.string(Property.RESPONSE_TOPIC))
        .withCorrelationData(properties.binary(Property.CORRELATION_DATA))
        .withUserProperties(
            properties.userProperties().stream()
                .map(property -> new UserProperty(property.name(), property.value()))
                .toList());
  }

  /// @param original the message from which `message` was derived, or null. It supplies the
  ///   publisher, and the expiry if `message` has none
  /// @throws IllegalArgumentException if the message is not valid in MQTT
  public static Message fromSpi(
      io.relais.spi.Message message, @Nullable Message original, long nowMillis) {
    requireTopic("topic", message.topic());
    byte[] payload = message.payload();
    Properties.Builder properties = Properties.builder();
    if (message.isUtf8()
        && !Arrays.equals(payload, message.text().getBytes(UTF_8))
        && (original == null || !Arrays.equals(payload, original.payload()))) {
      throw new IllegalArgumentException("The payload is marked as UTF-8, but is not valid UTF-8");
    }
    Duration expiry = message.expiry();
    if (message.isUtf8()
        || original != null
            && Arrays.equals(payload, original.payload())
            && PacketDecoder.trustedProperties(original.properties())
                    .intValue(Property.PAYLOAD_FORMAT_INDICATOR, 0)
                == 1) {
      properties.add(Property.PAYLOAD_FORMAT_INDICATOR, 1);
    }
    return new Message(
        message.topic(),
        Message.topicBytes(message.topic()),
        payload,
        encode(message, properties),
        message.qos(),
        message.retain(),
        expiry != null
            ? nowMillis + expiry.toMillis()
            : original == null ? 0 : original.expiresAtMillis(),
        original == null ? null : original.publisher());
  }

  private static byte[] encode(io.relais.spi.Message message, Properties.Builder properties) {
    long bytes = 0;
    String type = message.contentType();
    if (type != null) {
      bytes += textBytes(type);
      properties.add(Property.CONTENT_TYPE, type);
    }
    String response = message.responseTopic();
    if (response != null) {
      requireTopic("response topic", response);
      bytes += textBytes(response);
      properties.add(Property.RESPONSE_TOPIC, response);
    }
    byte[] correlation = message.correlationData();
    if (correlation != null) {
      bytes += correlation.length;
      properties.add(Property.CORRELATION_DATA, correlation);
    }
    for (UserProperty property : message.userProperties()) {
      bytes += textBytes(property.name()) + textBytes(property.value());
      properties.addUser(property.name(), property.value());
    }
    if (bytes > PROPERTY_BYTES_MAX) {
      throw new IllegalArgumentException(
          "The properties have more than %d bytes".formatted(PROPERTY_BYTES_MAX));
    }
    return PacketEncoder.properties(properties.build());
  }

  private static void requireTopic(String label, String topic) {
    String problem = Topics.problemWithName(topic);
    if (problem != null) {
      throw new IllegalArgumentException("The %s is invalid: %s".formatted(label, problem));
    }
  }

  /// Returns the encoded size of a string property, including the length prefix and the property
  /// ID.
  private static long textBytes(String text) {
    if (text.indexOf('\0') >= 0) {
      throw new IllegalArgumentException("A property contains a null character (U+0000)");
    }
    return 3L + text.getBytes(UTF_8).length;
  }
}

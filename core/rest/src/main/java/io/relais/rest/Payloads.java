package io.relais.rest;

import io.relais.api.Encoding;
import io.relais.api.PublishRequest;
import io.relais.formats.PayloadText;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.storage.Message;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Encodes payloads for the API: as text if they are valid UTF-8, otherwise as Base64.
public final class Payloads {
  private Payloads() {}

  public record EncodedPayload(String payload, Encoding encoding) {}

  public static EncodedPayload encode(byte[] payload) {
    var text = PayloadText.of(payload);
    return new EncodedPayload(text.value(), text.isBase64() ? Encoding.BASE64 : Encoding.TEXT);
  }

  /// Returns the MQTT 5 properties of a message, or null if it has none.
  public static PublishRequest.@Nullable Properties properties(Message message, long logMillis) {
    if (message.properties().length == 0 && message.expiresAtMillis() == 0) {
      return null;
    }
    Properties all = PacketDecoder.trustedProperties(message.properties());
    byte[] correlation = all.binary(Property.CORRELATION_DATA);
    return new PublishRequest.Properties(
        all.string(Property.CONTENT_TYPE),
        all.string(Property.RESPONSE_TOPIC),
        correlation == null ? null : Base64.getEncoder().encodeToString(correlation),
        message.expiresAtMillis() == 0
            ? null
            : Math.max(0, Math.ceilDiv(message.expiresAtMillis() - logMillis, 1_000)),
        all.userProperties().stream()
            .map(property -> List.of(property.name(), property.value()))
            .toList());
  }
}

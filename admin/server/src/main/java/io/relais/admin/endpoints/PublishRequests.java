package io.relais.admin.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Encoding;
import io.relais.api.Json;
import io.relais.api.PublishRequest;
import io.relais.broker.control.FieldCheck;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.Topics;
import io.relais.storage.Message;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Converts the body of a request to the message that it describes.
final class PublishRequests {
  private PublishRequests() {}

  /// @param nowMillis the time on the store's clock
  /// @param check may have the errors of other fields, which are then thrown too
  static Message toMessage(PublishRequest request, long nowMillis, FieldCheck check) {
    String topic = check.present("topic", request.topic(), "");
    check.none("topic", request.topic() == null ? null : Topics.problemWithName(topic));
    int qos = check.qos("qos", request.qos(), 0);
    byte[] payload = payload(request.payload(), request.encoding(), check);
    Properties properties = properties(request.properties(), check);
    check.throwIfAny();
    Long expiry = request.properties() == null ? null : request.properties().messageExpirySeconds();
    return new Message(
        topic,
        Message.topicBytes(topic),
        payload,
        PacketEncoder.properties(properties),
        qos,
        Boolean.TRUE.equals(request.retain()),
        expiry == null ? 0 : nowMillis + expiry * 1000,
        null);
  }

  private static byte[] payload(
      @Nullable JsonNode payload, @Nullable Encoding encoding, FieldCheck check) {
    if (payload == null || payload.isNull() && encoding != Encoding.JSON) {
      return new byte[0];
    }
    if (encoding == Encoding.JSON) {
      return Json.MAPPER.writeValueAsBytes(payload);
    }
    if (!payload.isString()) {
      check.require(
          false, "payload", "is not a string; use the json encoding, or put it in quotation marks");
      return new byte[0];
    }
    if (encoding != Encoding.BASE64) {
      return payload.stringValue().getBytes(UTF_8);
    }
    try {
      return Base64.getDecoder().decode(payload.stringValue());
    } catch (IllegalArgumentException e) {
      check.require(false, "payload", "is not valid base64: " + e.getMessage());
      return new byte[0];
    }
  }

  private static Properties properties(
      PublishRequest.@Nullable Properties given, FieldCheck check) {
    Properties.Builder properties = Properties.builder();
    if (given == null) {
      return properties.build();
    }
    if (given.contentType() != null) {
      checkString("properties.contentType", given.contentType(), check);
      properties.add(Property.CONTENT_TYPE, given.contentType());
    }
    if (given.responseTopic() != null) {
      check.none("properties.responseTopic", Topics.problemWithName(given.responseTopic()));
      properties.add(Property.RESPONSE_TOPIC, given.responseTopic());
    }
    if (given.correlationData() != null) {
      try {
        byte[] data = Base64.getDecoder().decode(given.correlationData());
        check.require(
            data.length <= 65_535, "properties.correlationData", "has more than 65535 bytes");
        properties.add(Property.CORRELATION_DATA, data);
      } catch (IllegalArgumentException e) {
        check.require(
            false, "properties.correlationData", "is not valid base64: " + e.getMessage());
      }
    }
    Long expiry = given.messageExpirySeconds();
    check.require(
        expiry == null || expiry >= 1 && expiry <= 0xFFFF_FFFFL,
        "properties.messageExpirySeconds",
        "must be 1 to 4294967295");
    List<List<String>> pairs = given.user() == null ? List.of() : given.user();
    for (int i = 0; i < pairs.size(); i++) {
      List<String> pair = pairs.get(i);
      String at = "properties.user[" + i + "]";
      if (pair == null || pair.size() != 2 || pair.get(0) == null || pair.get(1) == null) {
        check.require(false, at, "must be a list with a name and a value");
        continue;
      }
      checkString(at, pair.get(0), check);
      checkString(at, pair.get(1), check);
      properties.addUser(pair.get(0), pair.get(1));
    }
    return properties.build();
  }

  /// Checks that the string is valid in MQTT.
  private static void checkString(String field, String text, FieldCheck check) {
    check.require(text.indexOf('\0') < 0, field, "contains the character U+0000");
    check.require(
        text.getBytes(UTF_8).length <= 65_535, field, "has more than 65535 bytes of UTF-8");
  }
}

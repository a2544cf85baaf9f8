package io.relais.plugins.rabbitmq;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import com.rabbitmq.client.AMQP;
import com.rabbitmq.client.LongString;
import io.relais.connectors.message.Envelope;
import io.relais.formats.PayloadText;
import io.relais.spi.Message;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.SinkRecord;
import java.time.Instant;
import java.util.Base64;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Converts topics and properties between MQTT and AMQP.
///
/// @param dot the string that represents a topic's dot in a routing key, or null to keep the dot
record Conversion(@Nullable String dot) {
  static final String DOT =
      "String that represents a topic's dots in a routing key, like `%2E`. If omitted, the topic level"
          + " `v1.2` becomes two words in the routing key.";

  // RabbitMQ's own MQTT plugin uses these headers.
  private static final String REPLY_TOPIC = "x-reply-to-topic";
  private static final String CORRELATION = "x-correlation-id";

  private static final int SHORT_BYTES_MAX = 255;
  private static final int PERSISTENT = 2;
  private static final int HEADER_BYTES_MAX = 100_000;
  private static final int OTHER_PROPERTIES_BYTES = 1_500;

  static void check(Violations violations, @Nullable String dot) {
    violations.require(
        dot == null || dot.matches("[^./]{1,8}"),
        "dot",
        "must have 1 to 8 characters, and neither a dot nor a slash, like %2E");
  }

  String key(String topic) {
    return (dot == null ? topic : topic.replace(".", dot)).replace('/', '.');
  }

  String topic(String key) {
    String topic = key.replace('.', '/');
    return dot == null ? topic : topic.replace(dot, ".");
  }

  /// @param frameBytes the maximum frame size, or 0 for no limit. All properties must fit into one
  ///   frame
  AMQP.BasicProperties properties(SinkRecord record, int frameBytes) {
    Message message = record.message();
    Map<String, Object> headers = new LinkedHashMap<>();
    long room =
        frameBytes == 0
            ? HEADER_BYTES_MAX
            : Math.min(HEADER_BYTES_MAX, frameBytes - OTHER_PROPERTIES_BYTES);
    for (Message.UserProperty header : record.headers()) {
      String name = header.name();
      long bytes = 6L + (name + header.value()).getBytes(UTF_8).length;
      // Skip these header names, because they have a special meaning for RabbitMQ.
      boolean isReserved = name.equals("CC") || name.equals("BCC") || name.startsWith("x-");
      if (!isReserved && isShort(name) && bytes <= room) {
        headers.put(name, header.value());
        room -= bytes;
      }
    }
    String responseTopic = message.responseTopic();
    String replyTo = responseTopic == null ? null : ifShort(key(responseTopic));
    if (replyTo != null) {
      headers.put(REPLY_TOPIC, replyTo);
    }
    byte[] correlation = message.correlationData();
    String correlationId = ifShort(PayloadText.utf8(correlation));
    if (correlation != null && correlationId == null && correlation.length <= room) {
      headers.put(CORRELATION, correlation);
    }
    return new AMQP.BasicProperties.Builder()
        .deliveryMode(PERSISTENT)
        .messageId(record.id())
        .contentType(ifShort(record.contentType()))
        // RabbitMQ closes the channel if a message uses the name that is reserved for direct
        // reply-to.
        .replyTo("amq.rabbitmq.reply-to".equals(replyTo) ? null : replyTo)
        .correlationId(correlationId)
        .timestamp(Date.from(Instant.ofEpochMilli(record.timeMillis())))
        .headers(headers)
        .build();
  }

  /// Returns the headers of an incoming AMQP message, for the record that Relais publishes.
  Map<String, String> headers(AMQP.BasicProperties properties) {
    Map<String, Object> given = requireNonNullElse(properties.getHeaders(), Map.of());
    Map<String, String> headers = new TreeMap<>();
    given.forEach(
        (name, value) -> {
          if (value instanceof LongString || value instanceof Number || value instanceof Boolean) {
            headers.put(name, value.toString());
          }
        });
    String replyTo = headers.getOrDefault(REPLY_TOPIC, properties.getReplyTo());
    if (replyTo != null) {
      headers.put(Envelope.RESPONSE_TOPIC, topic(replyTo));
    }
    byte[] correlation =
        switch (properties.getCorrelationId() == null
            ? given.get(CORRELATION)
            : properties.getCorrelationId()) {
          case String text -> text.getBytes(UTF_8);
          case LongString text -> text.getBytes();
          case byte[] bytes -> bytes;
          case null, default -> null;
        };
    if (correlation != null) {
      headers.put(Envelope.CORRELATION_DATA, Base64.getEncoder().encodeToString(correlation));
    }
    return headers;
  }

  static boolean isShort(String text) {
    return text.getBytes(UTF_8).length <= SHORT_BYTES_MAX;
  }

  private static @Nullable String ifShort(@Nullable String text) {
    return text != null && isShort(text) && text.indexOf(0) < 0 ? text : null;
  }
}

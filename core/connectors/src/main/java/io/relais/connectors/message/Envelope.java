package io.relais.connectors.message;

import io.relais.spi.Batch;
import io.relais.spi.Message;
import io.relais.spi.Message.UserProperty;
import io.relais.spi.Point;
import io.relais.spi.toolkit.SinkRecord;
import io.relais.spi.toolkit.Template;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// An implementation of [SinkRecord], with the names of the headers that sinks and sources share.
public record Envelope(
    String rule,
    Batch.Entry origin,
    Message message,
    @Nullable Point point,
    String id,
    List<UserProperty> headers,
    @Nullable String contentType,
    byte[] body)
    implements SinkRecord {
  public static final String ID = "relais-id";
  public static final String TOPIC = "mqtt-topic";

  /// The header that lists the earlier record IDs of a message that has left Relais through a sink
  /// and come back through a source, newest first. It is used to detect loops.
  static final String VIA = "relais-via";

  /// A source converts this header into the MQTT 5 Response Topic property.
  public static final String RESPONSE_TOPIC = "mqtt-response-topic";

  /// A source decodes this header from Base64 into the MQTT 5 Correlation Data property.
  public static final String CORRELATION_DATA = "mqtt-correlation-data";

  public static final List<String> NAMES = Template.RECORD_NAMES;

  @Override
  public long bytes() {
    long bytes = body.length;
    for (UserProperty header : headers) {
      bytes += 16 + 3L * (header.name().length() + header.value().length());
    }
    return bytes;
  }

  @Override
  public long timeMillis() {
    return origin.arrivalMillis();
  }

  /// Returns the prefix that all record IDs of one data rule share.
  ///
  /// @param stream the ID of the rule's stored message stream
  static String idPrefix(long stream) {
    return Long.toHexString(stream) + "-";
  }

  @Override
  public String value(String name) {
    String level = origin.level(name);
    if (level != null) {
      return level;
    }
    return switch (name) {
      case "topic" -> message.topic();
      case "client" -> Objects.requireNonNullElse(origin.clientId(), "");
      case "rule" -> rule;
      default -> "";
    };
  }
}

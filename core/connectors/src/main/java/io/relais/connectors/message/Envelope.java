package io.relais.connectors.message;

import io.relais.spi.Batch;
import io.relais.spi.Message;
import io.relais.spi.Message.UserProperty;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What a sink sends for one message or point.
///
/// @param id the same at each attempt, so that consumers can recognize duplicates
/// @param headers the ID, the topic, and the user properties of the message
public record Envelope(
    String rule,
    Batch.Entry origin,
    Message message,
    String id,
    List<UserProperty> headers,
    @Nullable String contentType,
    byte[] body) {
  public static final String ID = "relais-id";
  public static final String TOPIC = "mqtt-topic";

  /// The IDs that the message had before sources published it again, the newest first.
  static final String VIA = "relais-via";

  /// A source turns this header into the property of MQTT 5.
  public static final String RESPONSE_TOPIC = "mqtt-response-topic";

  /// The same, in Base64.
  public static final String CORRELATION_DATA = "mqtt-correlation-data";

  /// What templates can use besides the named levels of the rule.
  public static final List<String> NAMES = List.of("topic", "rule", "client");

  /// The body and the headers take no more than this.
  public long bytes() {
    long bytes = body.length;
    for (UserProperty one : headers) {
      bytes += 16 + 3L * (one.name().length() + one.value().length());
    }
    return bytes;
  }

  public long timeMillis() {
    return origin.arrivalMillis();
  }

  /// How the IDs of one stream begin.
  static String idPrefix(long stream) {
    return Long.toHexString(stream) + "-";
  }

  /// The value of a name in a template.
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

  /// The named levels that a rule must have to fill these templates.
  public static List<String> levels(@Nullable String... templates) {
    return Stream.of(templates)
        .filter(Objects::nonNull)
        .flatMap(text -> new Template(text).names().stream())
        .filter(name -> !NAMES.contains(name))
        .toList();
  }
}

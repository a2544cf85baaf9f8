package io.relais.cli.client;

import io.relais.formats.PayloadText;
import java.io.StringWriter;
import java.util.Optional;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.MinimalPrettyPrinter;

/// Writes a message as JSON, either on one line or indented with tabs like mosquitto's `--pretty`.
/// It uses only Jackson's streaming API, because a `JsonMapper` would delay the first message.
final class JsonText {
  private static final JsonFactory FACTORY =
      JsonFactory.builder()
          // The parser limits the depth of a payload, and the message adds one level.
          .streamWriteConstraints(
              StreamWriteConstraints.builder().maxNestingDepth(Integer.MAX_VALUE).build())
          .disable(JsonWriteFeature.WRITE_HEX_UPPER_CASE)
          .build();
  private static final ObjectWriteContext PRETTY =
      new ObjectWriteContext.Base() {
        @Override
        public PrettyPrinter getPrettyPrinter() {
          return new Tabs();
        }
      };

  private JsonText() {}

  /// Formats a message for `%j` and `%J`. JSON cannot contain invalid UTF-8, so such a payload is
  /// written to `payload-base64` instead. Returns empty if `payloadIsJson` is set and the payload
  /// is not JSON.
  static Optional<String> message(
      Message message, String timestamp, boolean payloadIsJson, boolean pretty) {
    var out = new StringWriter();
    try (var json = FACTORY.createGenerator(pretty ? PRETTY : ObjectWriteContext.empty(), out)) {
      json.writeStartObject()
          .writeStringProperty("tst", timestamp)
          .writeStringProperty("topic", message.topic())
          .writeNumberProperty("qos", message.qos())
          .writeNumberProperty("retain", message.retain() ? 1 : 0)
          .writeNumberProperty("payloadlen", message.payload().length);
      if (!message.properties().isEmpty()) {
        properties(json, message.properties());
      }
      if (message.payload().length == 0) {
        json.writeNullProperty("payload");
      } else if (!payloadIsJson) {
        bytes(json, "payload", message.payload());
      } else if (!copy(json.writeName("payload"), message.payload())) {
        return Optional.empty();
      }
      json.writeEndObject();
    }
    return Optional.of(out.toString());
  }

  private static void properties(JsonGenerator json, Message.Properties properties) {
    json.writeObjectPropertyStart("properties");
    if (properties.contentType() != null) {
      json.writeStringProperty("content-type", properties.contentType());
    }
    if (properties.correlation() != null) {
      bytes(json, "correlation-data", properties.correlation());
    }
    if (properties.payloadFormat() != null) {
      json.writeNumberProperty("payload-format-indicator", properties.payloadFormat());
    }
    if (properties.responseTopic() != null) {
      json.writeStringProperty("response-topic", properties.responseTopic());
    }
    if (!properties.user().isEmpty()) {
      json.writeObjectPropertyStart("user-properties");
      properties.user().forEach(pair -> json.writeStringProperty(pair.getKey(), pair.getValue()));
      json.writeEndObject();
    }
    if (properties.expirySeconds() != null) {
      json.writeNumberProperty("message-expiry-interval", properties.expirySeconds());
    }
    json.writeEndObject();
  }

  private static void bytes(JsonGenerator json, String name, byte[] bytes) {
    var text = PayloadText.of(bytes);
    json.writeStringProperty(text.isBase64() ? name + "-base64" : name, text.value());
  }

  /// Copies a complete JSON document, keeping numbers exactly as they are written. Returns false if
  /// the text is not a single valid JSON document.
  private static boolean copy(JsonGenerator json, byte[] text) {
    try (JsonParser parser = FACTORY.createParser(ObjectReadContext.empty(), text)) {
      while (parser.nextToken() != null) {
        if (parser.currentToken().isNumeric()) {
          json.writeNumber(parser.getString());
        } else {
          json.copyCurrentEvent(parser);
        }
        if (parser.streamReadContext().inRoot()) {
          return parser.nextToken() == null;
        }
      }
      return false;
    } catch (JacksonException e) {
      return false;
    }
  }

  /// The layout of mosquitto: each property on its own line, and arrays on one line.
  @SuppressWarnings("serial") // never serialized
  private static final class Tabs extends MinimalPrettyPrinter {
    @Override
    public void beforeObjectEntries(JsonGenerator json) {
      json.writeRaw(newLine(json, 0));
    }

    @Override
    public void writeObjectNameValueSeparator(JsonGenerator json) {
      json.writeRaw(":\t");
    }

    @Override
    public void writeObjectEntrySeparator(JsonGenerator json) {
      json.writeRaw("," + newLine(json, 0));
    }

    @Override
    public void writeEndObject(JsonGenerator json, int entries) {
      json.writeRaw(newLine(json, -1) + "}");
    }

    @Override
    public void writeArrayValueSeparator(JsonGenerator json) {
      json.writeRaw(", ");
    }

    private static String newLine(JsonGenerator json, int moreTabs) {
      return "\n" + "\t".repeat(json.streamWriteContext().getNestingDepth() + moreTabs);
    }
  }
}

package io.relais.connectors.message;

import static java.util.Objects.requireNonNullElse;

import io.relais.formats.PayloadText;
import io.relais.rules.sink.StreamBatch;
import io.relais.spi.Batch;
import io.relais.spi.Message;
import io.relais.spi.Message.UserProperty;
import io.relais.spi.Point;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.json.JsonMapper;

/// Creates the records for each [io.relais.spi.toolkit.RecordFormat].
public enum Packing {
  MESSAGE,
  POINT,
  PAYLOAD;

  private static final String JSON = "application/json";
  private static final int HEADERS_MAX = 64;
  private static final int VIA_CHARS_MAX = 4_096;

  public List<Envelope> pack(Batch batch) {
    List<Envelope> all = new ArrayList<>();
    String rule = batch.measurement();
    for (Batch.Entry entry : batch.entries()) {
      Message message = entry.message();
      String id = Envelope.idPrefix(batch.stream()) + entry.offset();
      switch (this) {
        case PAYLOAD ->
            all.add(
                new Envelope(
                    rule,
                    entry,
                    message,
                    null,
                    id,
                    headers(id, entry, message),
                    message.contentType(),
                    message.payload()));
        case MESSAGE ->
            all.add(asJson(rule, entry, message, null, id, json -> write(json, entry, message)));
        case POINT -> {
          for (int i = 0; i < entry.points().size(); i++) {
            Point point = entry.points().get(i);
            all.add(
                asJson(
                    rule,
                    entry,
                    message,
                    point,
                    id
                        + "-"
                        + (entry instanceof StreamBatch.Recorded known ? known.positionOf(i) : i),
                    json -> PointJson.write(point, json.writeStringProperty("measurement", rule))));
          }
        }
      }
    }
    return all;
  }

  /// Builds the headers of a record. User properties with reserved names are omitted, so that a
  /// publisher cannot forge the headers that consumers trust.
  private List<UserProperty> headers(String id, Batch.Entry origin, Message message) {
    List<UserProperty> all = new ArrayList<>();
    all.add(new UserProperty(Envelope.ID, id));
    // no topic header if each record is one data point, because one message can then become
    // thousands of records
    if (this != POINT) {
      all.add(new UserProperty(Envelope.TOPIC, message.topic()));
    }
    String via =
        requireNonNullElse(origin.clientId(), "").startsWith(SourcePublisher.PUBLISHER_PREFIX)
            ? via(message)
            : "";
    if (!via.isEmpty()) {
      all.add(new UserProperty(Envelope.VIA, via));
    }
    message.userProperties().stream()
        .filter(
            property ->
                !property.name().startsWith("relais-") && !property.name().equals(Envelope.TOPIC))
        .limit(this == PAYLOAD ? HEADERS_MAX : 0)
        .forEach(all::add);
    return all;
  }

  private static String via(Message message) {
    String all =
        message.userProperties().stream()
            .filter(property -> SourcePublisher.TRAIL.contains(property.name()))
            .map(UserProperty::value)
            .collect(Collectors.joining(" "));
    return all.substring(0, Math.min(all.length(), VIA_CHARS_MAX));
  }

  private Envelope asJson(
      String rule,
      Batch.Entry origin,
      Message message,
      @Nullable Point point,
      String id,
      Consumer<JsonGenerator> content) {
    var body = new ByteArrayOutputStream();
    try (JsonGenerator json = JsonMapper.shared().createGenerator(body)) {
      content.accept(json.writeStartObject().writeStringProperty("id", id));
      json.writeEndObject();
    }
    return new Envelope(
        rule, origin, message, point, id, headers(id, origin, message), JSON, body.toByteArray());
  }

  private static void write(JsonGenerator json, Batch.Entry entry, Message message) {
    var payload = PayloadText.of(message.payload());
    json.writeStringProperty("topic", message.topic());
    json.writeStringProperty("payload", payload.value());
    json.writeStringProperty("encoding", payload.encoding());
    json.writeNumberProperty("qos", message.qos()).writeBooleanProperty("retain", message.retain());
    json.writeStringProperty("time", Instant.ofEpochMilli(entry.arrivalMillis()).toString());
    json.writeStringProperty("clientId", entry.clientId());
    if (message.contentType() == null
        && message.responseTopic() == null
        && message.correlationData() == null
        && message.userProperties().isEmpty()) {
      return;
    }
    json.writeObjectPropertyStart("properties");
    json.writeStringProperty("contentType", message.contentType());
    json.writeStringProperty("responseTopic", message.responseTopic());
    json.writePOJOProperty("correlationData", message.correlationData());
    json.writeArrayPropertyStart("user");
    message
        .userProperties()
        .forEach(
            property ->
                json.writeStartArray()
                    .writeString(property.name())
                    .writeString(property.value())
                    .writeEndArray());
    json.writeEndArray().writeEndObject();
  }
}

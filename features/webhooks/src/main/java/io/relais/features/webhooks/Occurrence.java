package io.relais.features.webhooks;

import io.relais.protocol.Topics;
import io.relais.server.config.WebhookEvent;
import io.relais.storage.Message;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// An event that is waiting to be sent by a webhook. Instances are compared by identity.
///
/// Owner: immutable.
final class Occurrence {
  final Message message;
  private final WebhookEvent event;
  private final List<String> earlierFilters;
  private final WebhookScope scope;
  private final long atMillis;

  /// @param earlierFilters the webhook's filters that come before the filter that matched. If one
  ///   of them matches too, this event is a duplicate
  Occurrence(
      WebhookEvent event,
      List<String> earlierFilters,
      WebhookScope scope,
      Message message,
      long atMillis) {
    this.event = event;
    this.earlierFilters = earlierFilters;
    this.scope = scope;
    this.message = message;
    this.atMillis = atMillis;
  }

  /// Whether this event is a duplicate. A message is queued once per matching filter, and only the
  /// first filter's copy counts.
  boolean isDuplicate() {
    return earlierFilters.stream().anyMatch(filter -> Topics.matches(filter, message.topic()));
  }

  byte[] json() {
    if (event != WebhookEvent.MESSAGE_PUBLISHED) {
      // The payload is already a JSON object, so just insert the event field.
      String text = new String(message.payload(), StandardCharsets.UTF_8);
      return "{\"event\":\"%s\",%s"
          .formatted(event.label(), text.substring(1))
          .getBytes(StandardCharsets.UTF_8);
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    fields.put("event", event.label());
    fields.put("topic", scope.localTopic(message.topic()));
    fields.put("clientId", scope.localClientId(message.publisher()));
    fields.put("qos", message.qos());
    fields.put("retain", message.retain());
    try {
      fields.put(
          "payload",
          StandardCharsets.UTF_8
              .newDecoder()
              .decode(ByteBuffer.wrap(message.payload()))
              .toString());
      fields.put("encoding", "text");
    } catch (CharacterCodingException e) { // not valid UTF-8, so send it as Base64
      fields.put("payload", Base64.getEncoder().encodeToString(message.payload()));
      fields.put("encoding", "base64");
    }
    fields.put("time", Instant.ofEpochMilli(atMillis).truncatedTo(ChronoUnit.MILLIS).toString());
    return JsonMapper.shared().writeValueAsBytes(fields);
  }
}

package io.relais.features.webhooks;

import static java.util.Objects.requireNonNullElse;

import io.relais.formats.PayloadText;
import io.relais.node.config.WebhookEvent;
import io.relais.protocol.Topics;
import io.relais.storage.Message;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StreamBlock;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/// An event that is waiting to be sent by a webhook. Instances are compared by identity, except
/// that a stored message equals its other copies, because a retry may read it again.
///
/// Owner: immutable.
final class Occurrence {
  private record Position(long stream, long offset) {}

  final Message message;
  private final WebhookEvent event;
  private final List<String> earlierFilters;
  private final WebhookScope scope;
  private final long atMillis;
  private final @Nullable Position stored;

  /// @param earlierFilters the webhook's filters that come before the filter that matched. If one
  ///   of them matches too, this event is a duplicate
  Occurrence(
      WebhookEvent event,
      List<String> earlierFilters,
      WebhookScope scope,
      Message message,
      long atMillis) {
    this(event, earlierFilters, scope, message, atMillis, null);
  }

  private Occurrence(
      WebhookEvent event,
      List<String> earlierFilters,
      WebhookScope scope,
      Message message,
      long atMillis,
      @Nullable Position stored) {
    this.stored = stored;
    this.event = event;
    this.earlierFilters = earlierFilters;
    this.scope = scope;
    this.message = message;
    this.atMillis = atMillis;
  }

  static Occurrence ofStored(long stream, StreamBlock.Entry entry, WebhookScope scope) {
    return new Occurrence(
        WebhookEvent.MESSAGE_PUBLISHED,
        List.of(),
        scope,
        entry.message(),
        entry.arrivalMillis(),
        new Position(stream, entry.offset()));
  }

  static Occurrence ofSetAside(SetAsideMessage stored, WebhookScope scope) {
    return new Occurrence(
        requireNonNullElse(WebhookEvent.of(stored.origin().name()), WebhookEvent.MESSAGE_PUBLISHED),
        List.of(),
        scope,
        stored.message(),
        stored.origin().arrivalMillis(),
        new Position(0, stored.id()));
  }

  SetAsideMessage toSetAside(long nowMillis, String reason) {
    var origin = new SetAsideMessage.Origin(event.label(), 0, 0, atMillis);
    return new SetAsideMessage(0, nowMillis, reason, origin, message, SetAsideMessage.NO_STATE);
  }

  boolean isStored() {
    return stored != null;
  }

  /// Whether the webhook may see the event. The store records by filter, see
  /// [WebhookScope#contains].
  boolean isInScope() {
    return scope.contains(message.topic());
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
    var payload = PayloadText.of(message.payload());
    fields.put("payload", payload.value());
    fields.put("encoding", payload.encoding());
    fields.put("time", Instant.ofEpochMilli(atMillis).truncatedTo(ChronoUnit.MILLIS).toString());
    return JsonMapper.shared().writeValueAsBytes(fields);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return this == other
        || (stored != null && other instanceof Occurrence that && stored.equals(that.stored));
  }

  @Override
  public int hashCode() {
    return stored == null ? System.identityHashCode(this) : stored.hashCode();
  }
}

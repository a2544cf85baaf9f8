package io.relais.node.config;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The events that a webhook can send.
public enum WebhookEvent {
  CLIENT_CONNECTED,
  CLIENT_DISCONNECTED,
  CLIENT_SUBSCRIBED,
  CLIENT_UNSUBSCRIBED,
  MESSAGE_DROPPED,
  MESSAGE_PUBLISHED,
  ALARM_RAISED,
  ALARM_CLEARED;

  /// Returns the name used in the configuration and in requests, such as `client.connected`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /// Returns the `$events` topic of this event, or null for `message.published`.
  public @Nullable String topic() {
    return this == MESSAGE_PUBLISHED ? null : "$events/" + label().replace('.', '/');
  }

  /// @return the event with this label, or null if there is none
  public static @Nullable WebhookEvent of(String label) {
    return Arrays.stream(values()).filter(e -> e.label().equals(label)).findFirst().orElse(null);
  }

  public static List<String> labels() {
    return Arrays.stream(values()).map(WebhookEvent::label).toList();
  }
}

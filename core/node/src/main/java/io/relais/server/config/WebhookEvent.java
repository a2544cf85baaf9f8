package io.relais.server.config;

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

  /// The name in the configuration and in requests: `client.connected`.
  public String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /// The topic of the event; null for normal messages.
  public @Nullable String topic() {
    return this == MESSAGE_PUBLISHED ? null : "$events/" + label().replace('.', '/');
  }

  /// @return null if it does not exist
  public static @Nullable WebhookEvent of(String label) {
    return Arrays.stream(values()).filter(e -> e.label().equals(label)).findFirst().orElse(null);
  }

  public static List<String> labels() {
    return Arrays.stream(values()).map(WebhookEvent::label).toList();
  }
}

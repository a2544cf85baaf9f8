package io.relais.features.webhooks;

import io.relais.server.config.WebhookEvent;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The configuration of a webhook.
///
/// @param name the name for logs and metrics
/// @param topics filters for [WebhookEvent#MESSAGE_PUBLISHED]
/// @param headers the headers of each request
/// @param batchEvents how many events a request may contain
/// @param batchTime how long a batch waits for more events
/// @param queueEvents how many events may wait
/// @param timeout the time for a whole answer
/// @param attempts the number of attempts for a batch; 0: unlimited
/// @param retryWait the time before the second attempt. It doubles with each further one
/// @param ca additional certificate authorities; null: only those of the JDK
public record WebhookSettings(
    String name,
    URI url,
    List<WebhookEvent> events,
    List<String> topics,
    List<Header> headers,
    int batchEvents,
    Duration batchTime,
    int queueEvents,
    Duration timeout,
    int attempts,
    Duration retryWait,
    @Nullable Path ca,
    WebhookScope scope) {

  /// @param value may be a secret
  public record Header(String name, String value) {
    @Override
    public String toString() {
      return name + ": ***";
    }
  }

  public WebhookSettings {
    events = List.copyOf(events);
    topics = List.copyOf(topics);
    headers = List.copyOf(headers);
  }
}

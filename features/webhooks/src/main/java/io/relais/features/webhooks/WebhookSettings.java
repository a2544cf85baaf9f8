package io.relais.features.webhooks;

import io.relais.node.config.WebhookEvent;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The configuration of a webhook.
///
/// @param name the name for logs and metrics
/// @param topics the topic filters for [WebhookEvent#MESSAGE_PUBLISHED]
/// @param headers the headers of each request
/// @param batchEvents the maximum number of events per request
/// @param batchTime how long a batch waits for more events
/// @param queueEvents the maximum number of queued events
/// @param timeout the timeout for the complete response
/// @param attempts the maximum number of attempts per batch, or 0 for no limit
/// @param retryWait the delay before the second attempt. It doubles with each further attempt
/// @param ca a file with additional CA certificates, or null to trust only the JDK's CAs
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

  /// @param value the header value, which may be a secret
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

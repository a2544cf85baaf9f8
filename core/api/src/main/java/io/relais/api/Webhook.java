package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The status of a webhook on one node. A webhook sends events and messages to an HTTP service, and
/// each node has its own queue and counters. Listed by `GET /api/v1/webhooks`.
///
/// @param name The name of the webhook.
/// @param url The beginning of the service's URL. The query and the later path segments are hidden,
///   because they can contain secrets.
/// @param events The types of events that the webhook sends, such as `client.connected` or
///   `message.published`.
/// @param topics The topic filters that select the messages for `message.published`.
/// @param queuedEvents The number of events on this node that are queued or being sent.
/// @param sentEvents The number of events that the service has accepted from this node since the
///   webhook started there.
/// @param retries The number of requests that this node has retried since the webhook started
///   there.
/// @param droppedQueueFull The number of events that this node has dropped because the queue was
///   full, since the webhook started there.
/// @param droppedFailed The number of events that this node has dropped after their last attempt
///   failed, since the webhook started there.
/// @param droppedRefused The number of events that this node has dropped because the service
///   refused them permanently, since the webhook started there.
/// @param lastError The webhook's most recent error on this node. Null if there was none.
/// @param lastErrorAt When the most recent error occurred. Null if there was none.
/// @param node The node that this status describes.
public record Webhook(
    String name,
    String url,
    List<String> events,
    List<String> topics,
    long queuedEvents,
    long sentEvents,
    long retries,
    long droppedQueueFull,
    long droppedFailed,
    long droppedRefused,
    @Nullable String lastError,
    @Nullable Instant lastErrorAt,
    String node) {
  /// Creates a status whose `node` is empty, for programs written for earlier releases.
  public Webhook(
      String name,
      String url,
      List<String> events,
      List<String> topics,
      long queuedEvents,
      long sentEvents,
      long retries,
      long droppedQueueFull,
      long droppedFailed,
      long droppedRefused,
      @Nullable String lastError,
      @Nullable Instant lastErrorAt) {
    this(
        name,
        url,
        events,
        topics,
        queuedEvents,
        sentEvents,
        retries,
        droppedQueueFull,
        droppedFailed,
        droppedRefused,
        lastError,
        lastErrorAt,
        "");
  }
}

package io.relais.api;

import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The status of a webhook on one node. A webhook sends events and messages to an HTTP service, and
/// each node has its own queue and counters. Listed by `GET /api/v1/webhooks`.
///
/// @param name The name of the webhook.
/// @param url The beginning of the URL that the webhook sends to. The query and the later path
///   segments are hidden, because they can contain secrets.
/// @param events The types of events that the webhook sends, such as `client.connected` or
///   `message.published`.
/// @param topics The topic filters that select which MQTT messages the webhook sends as
///   `message.published` events.
/// @param queuedEvents The number of events that are waiting in the webhook's queue on this node,
///   or are being sent. Stored QoS 1 and 2 messages count on the node that sends them, which is
///   normally the leader.
/// @param sentEvents The number of events that the HTTP service has accepted from this node,
///   counted since the webhook started on the node.
/// @param retries The number of HTTP requests that this node has retried, counted since the webhook
///   started on the node.
/// @param droppedQueueFull The number of events that this node has dropped because the webhook's
///   queue was full, counted since the webhook started on the node.
/// @param droppedFailed The number of events that this node has dropped because all attempts to
///   send them failed and they could not be set aside, counted since the webhook started on the
///   node.
/// @param droppedRefused The number of events that this node has dropped because the HTTP service
///   refused them and they could not be set aside, counted since the webhook started on the node.
/// @param lastError The webhook's most recent error on this node. Null if there was none.
/// @param lastErrorAt When the webhook's most recent error on this node occurred. Null if there was
///   none.
/// @param problem Why this node is not delivering the webhook's events now. Null if it works.
/// @param node The name of the node that this status describes.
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
    @Nullable String problem,
    String node) {}

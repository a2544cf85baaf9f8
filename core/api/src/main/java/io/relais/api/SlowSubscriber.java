package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// A subscriber that had a high latency or a growing queue within the recent period that
/// `metrics.slow-subscribers.window` sets (5 minutes by default). Listed by `GET
/// /api/v1/slow-subscribers`.
///
/// @param clientId The client ID.
/// @param latencyMillis The longest time until a message was acknowledged, or until a QoS 0 message
///   was sent, in milliseconds. Null if no latency reached `metrics.slow-subscribers.threshold`.
/// @param topic The topic of the message with the highest latency. Null if no latency reached
///   `metrics.slow-subscribers.threshold`.
/// @param times How many latency measurements have reached `metrics.slow-subscribers.threshold`
///   since `node` first listed the subscriber as slow. Relais measures one message per session at a
///   time.
/// @param queuedMessages The number of messages waiting to be sent to the subscriber.
/// @param inFlightMessages The number of messages that were sent but are not fully acknowledged.
/// @param queueGrowth The change in the number of waiting messages within the period that
///   `metrics.slow-subscribers.window` sets. Negative if the queue is shrinking.
/// @param queueGrowthPerSecond The average growth of the queue, in messages per second.
/// @param lastAt When a message's latency last reached `metrics.slow-subscribers.threshold`. For a
///   subscriber that is listed only because its queue is growing, the current time.
/// @param node The node that measured the subscriber.
public record SlowSubscriber(
    String clientId,
    @Nullable Long latencyMillis,
    @Nullable String topic,
    long times,
    long queuedMessages,
    int inFlightMessages,
    long queueGrowth,
    double queueGrowthPerSecond,
    Instant lastAt,
    String node) {}

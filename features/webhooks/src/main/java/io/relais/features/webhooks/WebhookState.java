package io.relais.features.webhooks;

import org.jspecify.annotations.Nullable;

/// The state of a webhook.
///
/// @param queued the number of events that are waiting or being sent
/// @param sent the number of events that the service has accepted
/// @param retries the number of retried requests
/// @param droppedQueueFull the number of events that did not fit into the queue
/// @param droppedFailed the number of events that were dropped after the last attempt
/// @param droppedRefused the number of events that were dropped after the service had refused them
/// @param lastError the last error message, or null if there was no error
/// @param lastErrorMillis the time of the last error in epoch milliseconds, or 0 if there was no
///   error
public record WebhookState(
    long queued,
    long sent,
    long retries,
    long droppedQueueFull,
    long droppedFailed,
    long droppedRefused,
    @Nullable String lastError,
    long lastErrorMillis) {}

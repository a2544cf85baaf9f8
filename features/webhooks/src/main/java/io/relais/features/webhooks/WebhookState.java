package io.relais.features.webhooks;

import org.jspecify.annotations.Nullable;

/// The state of a webhook.
///
/// @param queued events that wait or are being sent
/// @param sent events that the service has accepted
/// @param retries repeated requests
/// @param droppedQueueFull events that did not fit into the queue
/// @param droppedFailed events that were dropped after the last attempt
/// @param droppedRefused events that the service has refused
/// @param lastError null: there was none
/// @param lastErrorMillis the time since 1970; 0: there was none
public record WebhookState(
    long queued,
    long sent,
    long retries,
    long droppedQueueFull,
    long droppedFailed,
    long droppedRefused,
    @Nullable String lastError,
    long lastErrorMillis) {}

package io.relais.api;

import org.jspecify.annotations.Nullable;

/// A request to start counting the messages that match a topic filter. Accepted by `POST
/// /api/v1/topic-metrics`. Relais counts up to 512 filters.
///
/// @param filter The topic filter, without a subscription prefix such as `$share/GROUP/`. Required,
///   so it must not be null.
public record TopicMetricsRequest(@Nullable String filter) {}

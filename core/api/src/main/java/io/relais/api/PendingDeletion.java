package io.relais.api;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/// Data that is older than its retention, and that the history of a node still keeps because the
/// cause may be an accident.
///
/// @param summaries those that have outlived their points
/// @param from the time of the oldest data
/// @param to the first time that stays
/// @param deletesAt a week after the retention became shorter; null: the node's clock has jumped
///   ahead, and nothing is deleted until an administrator confirms the time
/// @param message says all this in English
public record PendingDeletion(
    String measurement,
    String node,
    long points,
    long summaries,
    Instant from,
    Instant to,
    @Nullable Instant deletesAt,
    String message) {}

package io.relais.telemetry.history;

import java.time.Duration;

/// @param retention for rules that have none of their own
/// @param series of all measurements together
/// @param memoryBytes for the database, outside of the heap. A change needs a restart
public record HistoryLimits(
    Duration retention, int series, long memoryBytes, Duration queryTimeout) {}

package io.relais.telemetry.history;

import java.time.Duration;

/// The keys of `telemetry.history`, as release ee8dce79 handed them out.
public record HistoryLimits(
    Duration retention, int series, long memoryBytes, Duration queryTimeout) {}

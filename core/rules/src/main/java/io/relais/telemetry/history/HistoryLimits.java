package io.relais.telemetry.history;

import java.time.Duration;

/// The settings under `telemetry.history`, in the form in which release ee8dce79 exposed them.
public record HistoryLimits(
    Duration retention, int series, long memoryBytes, Duration queryTimeout) {}

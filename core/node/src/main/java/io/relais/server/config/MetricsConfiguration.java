package io.relais.server.config;

import io.relais.spi.Key;
import org.jspecify.annotations.Nullable;

/// What is measured, and where it goes besides `/metrics`.
public record MetricsConfiguration(
    @Key("Slow subscribers.") @Applies(Effect.NOW) SlowSubscribersConfiguration slowSubscribers,
    @Key("Sends metrics to an OpenTelemetry collector. Default: off.")
        @Nullable OtlpConfiguration otlp) {}

package io.relais.node.config;

import io.relais.runtime.settings.Applies;
import io.relais.runtime.settings.Effect;
import io.relais.spi.Key;
import org.jspecify.annotations.Nullable;

/// The `metrics` section: what is measured, and where metrics are sent in addition to `/metrics`.
public record MetricsConfiguration(
    @Key("Slow subscribers.") @Applies(Effect.NOW) SlowSubscribersConfiguration slowSubscribers,
    @Key("Sends metrics to an OpenTelemetry collector. Default: off.")
        @Nullable OtlpConfiguration otlp) {}

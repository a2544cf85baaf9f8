package io.relais.admin;

import io.relais.storage.StoreLimits;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// What the admin listener monitors.
///
/// @param store the limits of the store
/// @param listeners the names of the configured listeners
/// @param unfit why this node cannot apply the values that the API has set; null: it can
/// @param otlp null: metrics are not sent
public record Watching(
    AlarmLimits alarms,
    StoreLimits store,
    Supplier<List<String>> listeners,
    Supplier<@Nullable String> unfit,
    @Nullable OtlpSettings otlp) {}

package io.relais.telemetry.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The answer to a SELECT statement. Values are numbers, booleans and texts. Times are texts in ISO
/// 8601.
public record Rows(List<String> columns, List<List<@Nullable Object>> rows, boolean truncated) {}

package io.relais.rules.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of a SELECT statement. Values are numbers, booleans and strings. Times are ISO 8601
/// strings.
public record Rows(List<String> columns, List<List<@Nullable Object>> rows, boolean truncated) {}

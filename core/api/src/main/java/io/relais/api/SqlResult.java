package io.relais.api;

import java.util.List;
import org.jspecify.annotations.Nullable;

/// @param truncated whether there are more rows than an answer can have
public record SqlResult(
    List<String> columns, List<List<@Nullable Object>> rows, boolean truncated) {}

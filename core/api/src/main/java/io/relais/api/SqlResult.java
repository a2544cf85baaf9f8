package io.relais.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of an [SqlQuery]. Returned by `POST /api/v1/history/sql`.
///
/// @param columns The names of the columns.
/// @param rows The rows, each with one value per column. A value is null for SQL NULL.
/// @param truncated Whether rows were left out because the result exceeds 10,000 rows or 8 MiB.
/// @param warning Why points may be missing from this result, for example because the node is still
///   copying the history. Null if no such reason is known.
public record SqlResult(
    List<String> columns,
    List<List<@Nullable Object>> rows,
    boolean truncated,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String warning) {}

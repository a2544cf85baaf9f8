package io.relais.plugins.history.query;

import io.relais.rules.history.QueryException;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/// Checks the syntax tree of a SELECT statement. DuckDB runs in the broker's process. Its memory
/// limit does not cover individual values, and it cannot cancel a running function or the planning
/// of a statement. So only functions and types that keep values small are allowed, and the
/// statement must stay small when its aliases and WITH clauses are expanded.
///
/// Owner: one check; an instance is not reused.
final class SqlGuard {
  private static final int SIZE_MAX = 20_000;
  private static final int JOINED_MAX = 10;

  /// The functions allowed in FROM. Other table functions read files, change settings, or run
  /// strings as SQL.
  private static final Set<String> TABLE_FUNCTIONS = words("range generate_series");

  private static final Set<String> FUNCTIONS =
      words(
          """
     + - * / // % ** ^ & | << >> ~~ !~~ ~~* !~~* abs ceil ceiling floor round trunc sign sqrt cbrt pow power exp ln log log2 log10
     mod pi sin cos tan asin acos atan atan2 degrees radians greatest least nullif ifnull if isfinite isnan random hash typeof
     count count_star count_if sum avg mean min max first last any_value arg_min arg_max min_by max_by median mode mad
     quantile quantile_cont quantile_disc percentile_cont percentile_disc approx_quantile approx_count_distinct bool_and bool_or
     stddev stddev_pop stddev_samp variance var_pop var_samp corr covar_pop covar_samp regr_slope regr_intercept regr_r2
     row_number rank dense_rank percent_rank cume_dist ntile lag lead first_value last_value nth_value fill
     now today current_date time_bucket date date_trunc date_part date_diff datediff date_sub timezone strftime strptime
     epoch epoch_ms epoch_us epoch_ns make_date make_timestamp make_timestamp_ns to_timestamp
     year quarter month week day dayofweek isodow dayofyear dayname monthname hour minute second
     to_years to_months to_weeks to_days to_hours to_minutes to_seconds to_milliseconds to_microseconds
     lower upper length len left right substr substring trim ltrim rtrim split_part position strpos contains starts_with ends_with
     regexp_matches regexp_full_match regexp_extract
     """);

  /// Concatenating functions, each of which can double the size of a value.
  private static final Set<String> JOINING = words("|| concat row");

  private static final Pattern TYPES =
      Pattern.compile(
          "bool(ean)?|u?(tiny|small|big|huge)?int(eger|\\d+)?|float\\d?|real|double|decimal|numeric|varchar|text|string|date(time)?|time[a-z_ ]*|interval");

  // expanded sizes of aliases and WITH clauses, by name
  private final Map<String, Long> sizes = new HashMap<>();
  private int joined;

  private static Set<String> words(String text) {
    return Set.of(text.strip().split("\\s+"));
  }

  /// @throws QueryException if the statement uses something that is not allowed. The message says
  ///   what
  void check(JsonNode statement) {
    size(statement, false);
  }

  /// @return the approximate number of nodes in this subtree after DuckDB has expanded it
  private long size(JsonNode node, boolean isInFrom) {
    if (!node.isContainer()) {
      return 0;
    }
    String type = word(node, "type");
    String function = word(node, "function_name");
    checkFunction(function, isInFrom, node.path("arguments").size());
    checkSource(node, type);
    String dataType = word(node, "type_name");
    require(
        dataType.isEmpty() || TYPES.matcher(dataType).matches(),
        "The type " + dataType + " is not available here");
    long size = (type.isEmpty() ? 0 : 1) + sizes.getOrDefault(word(node, "table_name"), 0L);
    for (JsonNode name : node.path("column_names")) {
      size += sizes.getOrDefault(name.asString("").toLowerCase(Locale.ROOT), 0L);
    }
    for (JsonNode child : node) {
      size += size(child, type.equals("table_function") && child == node.get("function"));
    }
    size *=
        // these expressions repeat an argument when expanded
        function.equals("nullif") || type.endsWith("between") ? 2 : 1;
    require(size <= SIZE_MAX, "The statement is too complex; split it into smaller ones");
    String name = word(node, "alias") + word(node, "key");
    if (!name.isEmpty() && !type.equals("subquery") && !type.equals("base_table")) {
      sizes.merge(name, size, Math::max);
    }
    return size;
  }

  private void checkFunction(String function, boolean isInFrom, int arguments) {
    if (!isInFrom && JOINING.contains(function)) {
      joined += arguments;
      require(
          joined <= JOINED_MAX,
          "A statement can join up to " + JOINED_MAX + " values with || or concat");
    } else {
      require(
          isInFrom
              ? TABLE_FUNCTIONS.contains(function)
              : function.isEmpty() || FUNCTIONS.contains(function),
          "The function "
              + function
              + " is not available here. To use all DuckDB features, export the data as Parquet");
    }
  }

  private static void checkSource(JsonNode node, String type) {
    String table = word(node, "table_name");
    boolean isSetting = type.equals("show_ref") && !table.isEmpty() && !table.equals("\"tables\"");
    require(
        !isSetting
            && !table.matches(
                "(?s).*[/\\\\].*|(duckdb|pg|pragma)_(settings|databases?(_list)?|logs)"),
        "'" + table + "' is not a measurement; SQL cannot read files or settings");
    require(!type.equals("recursive_cte_node"), "Recursive queries are not available here");
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new QueryException(message);
    }
  }

  private static String word(JsonNode node, String name) {
    return node.path(name).isString() ? node.path(name).stringValue().toLowerCase(Locale.ROOT) : "";
  }
}

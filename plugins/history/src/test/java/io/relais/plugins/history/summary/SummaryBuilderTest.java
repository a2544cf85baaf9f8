package io.relais.plugins.history.summary;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import io.relais.plugins.history.table.StoredMeasurement;
import io.relais.plugins.history.table.Summaries;
import io.relais.plugins.history.table.Tables;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.duckdb.DuckDBAppender;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SummaryBuilderTest {
  private static final String COLUMNS =
      "slot, series, time, n, newest, round(total, 6), low, high, since, oldest, round(increase, 6), second_oldest, second_newest, round(area, 3)";

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void the_builder_computes_the_same_summaries_as_the_sql_statement(int measurementId)
      throws SQLException {
    try (Database database = Database.open(null, List.of(), 256 << 20)) {
      database.run("CREATE SCHEMA relais");
      var tables = new Tables(measurementId, false);
      tables.open(database);
      var measurement = new StoredMeasurement(measurementId, "meter", tables);
      // Use few distinct values, so that there are many single low readings (dips), counter resets
      // and repeated timestamps.
      database.run(
          """
          CREATE TABLE numbers AS SELECT (i % 2)::INTEGER AS slot, (hash(i) % 40)::INTEGER AS series,
            make_timestamp_ns((hash(i + 1) % 600)::BIGINT * 1000000000) AS time,
            [-3, 0, 9.5, 10, 10.5, 11, 25][1 + (hash(i + 2) % 7)::INTEGER]::DOUBLE AS v
          FROM range(4000) t(i)
          """);

      try (DuckDBAppender rows = tables.cacheAppender(database)) {
        var builder = new SummaryBuilder(rows, measurement, TimeRange.MINUTE, false);
        database.each(
            "SELECT slot, series, epoch_ns(time), v FROM numbers ORDER BY ALL",
            row -> builder.add(row.getInt(1), row.getInt(2), row.getLong(3), row.getDouble(4)));
        builder.finish();
      }

      assertThat(rows(database, measurement.cache()))
          .hasSizeGreaterThan(700)
          .isEqualTo(
              rows(database, "(" + Summaries.of(measurement, "numbers", TimeRange.MINUTE) + ")"));
    }
  }

  private static List<String> rows(Database database, String table) throws SQLException {
    List<String> rows = new ArrayList<>();
    database.each(
        "SELECT row(%s)::VARCHAR FROM %s ORDER BY slot, series, time".formatted(COLUMNS, table),
        row -> rows.add(row.getString(1)));
    return rows;
  }
}

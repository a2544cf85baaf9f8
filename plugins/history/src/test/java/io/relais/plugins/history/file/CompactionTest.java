package io.relais.plugins.history.file;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.duckdb.TimeRange;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CompactionTest {
  private static final long SPARE_BYTES = 1L << 30;

  @Test
  void a_running_query_postpones_the_compaction_for_an_hour(@TempDir Path folder)
      throws SQLException {
    var compaction = new Compaction();
    try (Database writer = Database.open(folder.resolve(HistoryFile.NAME), List.of(), 128 << 20)) {
      writer.run("CREATE TABLE dropped AS SELECT hash(range) AS v FROM range(2000000)");
      writer.run("CHECKPOINT");
      writer.run("CREATE TABLE kept AS SELECT hash(range) AS v FROM range(200000)");
      writer.run("CHECKPOINT");

      try (Database query = writer.another()) {
        query.run("BEGIN TRANSACTION READ ONLY");
        assertThat(query.number("SELECT count(*) FROM kept", 0)).isEqualTo(200_000);
        writer.run("UPDATE kept SET v = 0 WHERE rowid = 0");
        writer.run("DROP TABLE dropped");

        assertThat(compaction.isDue(writer, SPARE_BYTES, 0)).isFalse();
      }

      assertThat(compaction.isDue(writer, SPARE_BYTES, TimeRange.HOUR)).isTrue();
    }
  }
}

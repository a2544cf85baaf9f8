package io.relais.plugins.history.file;

import io.relais.plugins.history.duckdb.Database;
import io.relais.plugins.history.table.Spacers;
import io.relais.rules.history.Damage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// Checks a closed history for damage. It reads every value, which makes DuckDB verify the
/// checksums of all blocks in use.
public final class HistoryCheck {
  private HistoryCheck() {}

  public static List<Damage> of(Path folder, long memoryBytes) {
    Path file = folder.resolve(HistoryFile.NAME);
    List<Damage> damages = new ArrayList<>();
    if (Files.notExists(file)) {
      return damages;
    }
    try (Database database = Database.openToRead(file, memoryBytes)) {
      List<String> tables = new ArrayList<>();
      database.each(
          "SELECT table_name FROM duckdb_tables() WHERE schema_name = 'relais' ORDER BY 1",
          row -> tables.add(row.getString(1)));
      for (String table : tables) {
        try {
          database.run("SELECT max(hash(COLUMNS(*))) FROM relais." + Database.name(table));
        } catch (SQLException e) {
          damages.add(new Damage(HistoryFile.NAME + ", table " + table, Database.problem(e), true));
        }
      }
    } catch (SQLException e) {
      String problem = Database.problem(e);
      damages.add(
          problem.contains("replaying WAL")
              ? new Damage(
                  HistoryFile.LOG_NAME,
                  problem + ". A node recovers the valid part when it starts",
                  true)
              : new Damage(HistoryFile.NAME, problem, true));
    }
    return damages;
  }

  public static long countPoints(Path folder, long memoryBytes) throws IOException {
    Path file = folder.resolve(HistoryFile.NAME);
    if (Files.notExists(file)) {
      return 0;
    }
    try (Database database = Database.openToRead(file, memoryBytes)) {
      List<String> tables = new ArrayList<>();
      database.each(
          "SELECT table_name FROM duckdb_tables() WHERE schema_name = 'relais' AND starts_with(table_name, 'points_')",
          row -> tables.add(row.getString(1)));
      long points = 0;
      for (String table : tables) {
        points +=
            database.number(
                "SELECT count(*) FROM relais.%s WHERE %s"
                    .formatted(Database.name(table), Spacers.IS_POINT),
                0);
      }
      return points;
    } catch (SQLException e) {
      throw new IOException(Database.problem(e), e);
    }
  }
}

package io.relais.plugins.history.file;

import io.relais.plugins.history.duckdb.Database;
import io.relais.telemetry.history.Damage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/// Checks a closed time series database for damage. It reads every value, which makes DuckDB verify
/// the checksums of all blocks in use.
public final class HistoryCheck {
  private HistoryCheck() {}

  public static List<Damage> of(Path folder, long memoryBytes) {
    Path file = folder.resolve(HistoryFile.NAME);
    List<Damage> damages = new ArrayList<>();
    if (!Files.exists(file)) {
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
}

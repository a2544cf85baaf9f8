package io.relais.plugins.history.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.plugins.history.retention.RetentionClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests which errors make the history give up a file. `DIR` stands for the history's folder.
class HistoryFileTest {
  private final Path folder;

  HistoryFileTest(@TempDir Path home) throws IOException {
    folder = Files.createDirectory(home.resolve("Corrupt database file"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FATAL Error: Failed to create checkpoint: Could not write file \"DIR/h\": Fichier trop gros",
        "FATAL Error: Could not fsync file \"DIR/h\": Eingabe-/Ausgabefehler",
        "FATAL Error: Failed to create checkpoint: Could not write file \"DIR/h\": Stale file handle",
        "INTERNAL Error: Attempted to access index 1 within vector of size 1",
        "Serialization Error: The file has a newer storage version"
      })
  void an_error_that_proves_no_damage_never_costs_the_file(String error) throws IOException {
    assertThat(setAsideAfter(error)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "FATAL Error: Failed to create checkpoint: Corrupt database file: computed checksum 1 does not match",
        "FATAL Error: Failed to create checkpoint: Could not read enough bytes from file \"DIR/h\""
      })
  void damage_that_stops_the_database_sets_the_file_aside(String error) throws IOException {
    assertThat(setAsideAfter(error)).hasSize(1);
  }

  private List<Path> setAsideAfter(String error) throws IOException {
    try (var file = new HistoryFile(folder, 64 << 20, new RetentionClock(() -> 1, () -> 1))) {
      for (int i = 0; i < 2; i++) {
        assertThatThrownBy(
                () ->
                    file.write(
                        _ -> {
                          throw failure(error);
                        }))
            .isInstanceOf(IOException.class);
      }
      return file.damageRecords.damaged();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "IO Error: Failure while replaying WAL file \"DIR/h\": Could not write file: Fichier trop gros",
        "IO Error: Failure while replaying WAL file \"DIR/h\": Could not read from file: Input/output error",
        "Out of Memory Error: Failure while replaying WAL file \"DIR/h\": failed to pin block"
      })
  void an_error_that_proves_no_damage_never_costs_the_log(String error) throws IOException {
    Path log = Files.writeString(folder.resolve(HistoryFile.LOG_NAME), "points");

    assertThatThrownBy(
            () ->
                LogRecovery.open(
                    () -> {
                      throw failure(error);
                    },
                    log,
                    1))
        .isInstanceOf(SQLException.class);

    assertThat(log).hasContent("points");
  }

  private SQLException failure(String error) {
    return new SQLException(error.replace("DIR", folder.toString()));
  }
}

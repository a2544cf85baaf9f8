package io.relais.storage;

import io.relais.storage.table.StoreException;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/// Migrates a copy of a data directory's tables to a newer store format, so that a crash or a full
/// disk leaves the original unchanged. The copy shares the storage engine's immutable files with
/// the original, so it needs disk space only for the records that change.
///
/// Owner: the thread that holds the [DataDirectory].
final class Migration {
  static final String COPY = "state.migrating";

  private static final long CACHE_BYTES = 32 << 20;

  private final Path directory;
  private final Path state;
  private final Path copy;

  Migration(Path directory) {
    this.directory = directory;
    this.state = directory.resolve("state");
    this.copy = directory.resolve(COPY);
  }

  /// Creates the migrated copy and syncs it.
  ///
  /// @return the folder of the copy
  /// @throws StoreException if the original is damaged
  /// @throws IOException if the copy cannot be written
  Path prepare(TableEngine engine) throws IOException {
    verifyOriginal(engine);
    discard();
    try {
      PrivateFiles.createFolder(copy);
      engine.copy(state, copy);
      engine.checkAndCutLog(copy);
      try (Tables tables = engine.open(copy, CACHE_BYTES)) {
        FormatOne.rewrite(tables);
      }
      PrivateFiles.syncAll(copy);
      return copy;
    } catch (IOException | StoreException e) {
      discard();
      throw new IOException(
          "The data directory %s has an old format, and a copy in the new format cannot be created there: %s. Its data is unchanged; make room on the disk or repair it, and try again"
              .formatted(directory.toAbsolutePath().normalize(), e.getMessage()),
          e);
    }
  }

  private void verifyOriginal(TableEngine engine) throws IOException {
    List<TableEngine.Damage> damages = engine.checkLog(state);
    if (!damages.isEmpty()) {
      throw new StoreException(damages.getFirst().toString());
    }
    try (Tables original = engine.openToRead(state, CACHE_BYTES)) {
      original.verify();
    }
  }

  /// Replaces the tables with the copy. Can be repeated after a crash.
  void replace() throws IOException {
    if (Files.exists(copy)) {
      DataDirectory.delete(state);
      PrivateFiles.move(copy, state);
    }
    PrivateFiles.sync(directory);
  }

  void discard() throws IOException {
    DataDirectory.delete(copy);
  }
}

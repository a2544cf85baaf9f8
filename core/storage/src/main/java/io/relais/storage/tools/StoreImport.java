package io.relais.storage.tools;

import io.relais.storage.DataDirectory;
import io.relais.storage.PrivateFiles;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/// Creates a data directory from [StoredItem]s. The import is all or nothing: even after a crash,
/// no node starts on the directory unless [#finish] has completed.
///
/// Owner: one thread.
public final class StoreImport implements AutoCloseable {
  private static final long CACHE_BYTES = 32 << 20;

  private final DataDirectory directory;
  private final boolean isNew;
  private final Tables tables;
  private final StoreWriter writer;
  private boolean tablesClosed;
  private boolean completed;

  private StoreImport(DataDirectory directory, boolean isNew) {
    this.directory = directory;
    this.isNew = isNew;
    this.tables = directory.engine().open(directory.importing(), CACHE_BYTES);
    this.writer = new StoreWriter(tables);
  }

  /// @param path a directory that is missing, empty, or contains only the remains of an interrupted
  ///   import
  /// @throws IOException with a readable message, if the directory contains anything else or is
  ///   locked
  public static StoreImport into(Path path, TableEngine engine) throws IOException {
    boolean isNew = !Files.exists(path);
    DataDirectory directory = DataDirectory.openToFill(path, engine);
    try {
      PrivateFiles.createFolder(directory.importing());
      return new StoreImport(directory, isNew);
    } catch (IOException | RuntimeException e) {
      directory.close();
      throw e;
    }
  }

  /// @throws InvalidItemException if the item is invalid or not allowed at this point. The import
  ///   must then be abandoned
  public void put(StoredItem item) throws InvalidItemException {
    writer.put(item);
  }

  /// Verifies the imported data, and installs it as the state that a node loads from the directory.
  ///
  /// @throws InvalidItemException if the items are inconsistent
  public StoreCheck.Report finish() throws InvalidItemException, IOException {
    writer.finish();
    StoreCheck.Report report = StoreCheck.check(tables);
    if (!report.isSound()) {
      StoreCheck.Damage first = report.damages().getFirst();
      throw new InvalidItemException(
          "the items are inconsistent: %s%s"
              .formatted(
                  first,
                  report.damageCount() == 1
                      ? ""
                      : ", and %d more".formatted(report.damageCount() - 1)));
    }
    closeTables();
    directory.complete(DataDirectory.FORMAT);
    completed = true;
    return report;
  }

  private void closeTables() {
    if (!tablesClosed) {
      tablesClosed = true;
      tables.close();
    }
  }

  /// Deletes everything that the import has written, unless [#finish] has succeeded.
  @Override
  public void close() throws IOException {
    closeTables();
    try (directory) {
      if (!completed) {
        directory.deleteImport();
        Files.deleteIfExists(directory.path().resolve("lock"));
      }
    }
    if (!completed && isNew) {
      Files.deleteIfExists(directory.path());
    }
  }
}

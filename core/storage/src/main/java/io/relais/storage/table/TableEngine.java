package io.relais.storage.table;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Keeps [Tables] in a folder. A plugin provides it.
public interface TableEngine {
  /// A damaged place in a write-ahead log.
  record Damage(Path file, long offset) {
    @Override
    public String toString() {
      return "%s at byte %d: the record is damaged, and is followed by data that was synced later"
          .formatted(file, offset);
    }
  }

  /// Whether a folder contains tables.
  boolean hasTables(Path folder);

  /// Opens the tables, or creates them.
  ///
  /// @throws StoreException if they are damaged
  Tables open(Path folder, long cacheBytes);

  /// Opens existing tables, and changes no file.
  Tables openToRead(Path folder, long cacheBytes);

  /// Copies tables that nobody has open into an empty folder.
  void copy(Path from, Path to) throws IOException;

  /// Reads a checkpoint that was made between two writes, and compares the checksums. Changes no
  /// file.
  ///
  /// @throws StoreException with the name of a damaged file
  default void verify(Path folder) throws IOException {
    checkCheckpoint(folder);
    try (Tables tables = openToRead(folder, 1 << 20)) {
      tables.verify();
    }
  }

  /// @throws StoreException for the first one
  static void requireNone(List<Damage> damages) {
    if (!damages.isEmpty()) {
      Damage first = damages.getFirst();
      throw StoreException.damage(
          "The record at byte %d of %s is damaged".formatted(first.offset(), first.file()), null);
    }
  }

  /// Checks that no part of a checkpoint is missing, without reading its table files completely.
  ///
  /// @throws StoreException with the name of a damaged file
  void checkCheckpoint(Path folder) throws IOException;

  /// The same for tables that a node has written to. It finds losses that [#open] would overlook.
  void checkFiles(Path folder) throws IOException;

  /// Checks the logs of tables that nobody has open.
  ///
  /// @param folder may not exist
  /// @return the first damage; empty if only the end of the log is incomplete
  List<Damage> checkLog(Path folder) throws IOException;

  /// Like [#checkLog], but also removes an incomplete end.
  List<Damage> checkAndCutLog(Path folder) throws IOException;
}

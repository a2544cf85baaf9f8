package io.relais.storage.table;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// A storage engine that keeps [Tables] in a folder. Provided by a plugin.
public interface TableEngine {
  /// The location of a damaged record in a write-ahead log.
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

  /// Opens existing tables read-only, without changing any file.
  Tables openToRead(Path folder, long cacheBytes);

  /// Copies closed tables into an empty folder.
  void copy(Path from, Path to) throws IOException;

  /// Reads a checkpoint that was created between two writes, and verifies its checksums. Does not
  /// change any file.
  ///
  /// @throws StoreException with the name of a damaged file
  default void verify(Path folder) throws IOException {
    checkCheckpoint(folder);
    try (Tables tables = openToRead(folder, 1 << 20)) {
      tables.verify();
    }
  }

  /// Fails if a check has found a damaged record in a write-ahead log.
  ///
  /// @throws StoreException if `damages` is not empty; the message describes its first element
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

  /// Checks that a node's live tables have not lost files or writes, which [#open] would overlook.
  /// For a checkpoint, use [#checkCheckpoint] instead.
  void checkFiles(Path folder) throws IOException;

  /// Checks the write-ahead logs of closed tables.
  ///
  /// @param folder the folder of the tables, which need not exist
  /// @return the first damage, or an empty list if the log is intact or only its tail is incomplete
  List<Damage> checkLog(Path folder) throws IOException;

  /// Like [#checkLog], but also truncates an incomplete tail.
  List<Damage> checkAndCutLog(Path folder) throws IOException;
}

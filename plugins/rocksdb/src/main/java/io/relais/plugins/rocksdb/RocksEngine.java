package io.relais.plugins.rocksdb;

import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/// Keeps the store in RocksDB.
public record RocksEngine() implements TableEngine {
  @Override
  public boolean hasTables(Path folder) {
    return Files.exists(folder.resolve("CURRENT"));
  }

  @Override
  public Tables open(Path folder, long cacheBytes) {
    return RocksTables.open(folder, cacheBytes);
  }

  @Override
  public Tables openToRead(Path folder, long cacheBytes) {
    return RocksTables.openToRead(folder, cacheBytes);
  }

  @Override
  public List<Damage> checkLog(Path folder) throws IOException {
    return LogCheck.check(folder);
  }

  @Override
  public void checkCheckpoint(Path folder) throws IOException {
    FileCheck.ofCheckpoint(folder);
  }

  @Override
  public void checkFiles(Path folder) throws IOException {
    FileCheck.ofUsedTables(folder);
  }

  @Override
  public List<Damage> checkAndCutLog(Path folder) throws IOException {
    return LogCheck.checkAndCut(folder);
  }

  /// Copies a store. SST files and blob files never change, so they are hard-linked if the file
  /// system supports it.
  @Override
  public void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        Path target = to.resolve(file.getFileName());
        String name = file.toString();
        boolean isImmutable = name.endsWith(".sst") || name.endsWith(BlobFiles.SUFFIX);
        if (!isImmutable || !link(target, file)) {
          Files.copy(file, target);
        }
      }
    }
  }

  private static boolean link(Path link, Path file) throws IOException {
    try {
      Files.createLink(link, file);
      return true;
    } catch (FileSystemException | UnsupportedOperationException e) {
      return false; // if the cause is a disk error, the fallback copy fails too
    }
  }
}

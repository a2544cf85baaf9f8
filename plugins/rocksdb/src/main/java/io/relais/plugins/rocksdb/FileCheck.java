package io.relais.plugins.rocksdb;

import io.relais.storage.table.StoreFailure;
import io.relais.storage.table.TableEngine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.rocksdb.AbstractWalFilter;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WalProcessingOption;
import org.rocksdb.WriteBatch;

/// Finds losses that RocksDB accepts silently. It creates a new store in an empty folder, does not
/// miss a write-ahead log, and deletes the table files that a truncated manifest does not list.
final class FileCheck {
  /// @param lastSequence no write in the table files has a higher sequence number
  private record Manifest(int tableFiles, long lastSequence) {}

  private FileCheck() {}

  static void ofCheckpoint(Path folder) throws IOException {
    TableEngine.requireNone(LogCheck.checkComplete(folder));
    int listed = readManifest(folder).tableFiles;
    try (var files = Files.list(folder)) {
      if (files.filter(file -> file.toString().endsWith(".sst")).count() > listed) {
        throw StoreFailure.damage("The manifest in " + folder + " is incomplete", null);
      }
    }
  }

  static void ofUsedTables(Path folder) throws IOException {
    long flushed = readManifest(folder).lastSequence;
    List<Path> logs = LogCheck.logsIn(folder);
    // Restored tables may have no log yet. They get their identity when they are first opened.
    if (logs.isEmpty() && Files.exists(folder.resolve("IDENTITY"))) {
      throw StoreFailure.damage("The write-ahead log in " + folder + " is missing", null);
    }
    if (!logs.isEmpty() && LogCheck.firstSequence(logs.getFirst()) > flushed + 1) {
      throw StoreFailure.damage(
          "The writes before %s are missing, so the manifest is incomplete or an older log is lost"
              .formatted(logs.getFirst()),
          null);
    }
  }

  private static Manifest readManifest(Path folder) throws IOException {
    if (Files.notExists(folder.resolve("CURRENT"))) {
      throw StoreFailure.damage("The file " + folder.resolve("CURRENT") + " is missing", null);
    }
    RocksDB.loadLibrary();
    try (var withoutLogs = new SkipLogs();
        var options = new Options().setMaxOpenFiles(64).setWalFilter(withoutLogs);
        RocksDB db = RocksDB.openReadOnly(options, folder.toString())) {
      BlobFiles.checkComplete(db, folder);
      return new Manifest(db.getLiveFilesMetaData().size(), db.getLatestSequenceNumber());
    } catch (RocksDBException e) {
      throw RocksTables.failure("open", folder, e);
    }
  }

  private static final class SkipLogs extends AbstractWalFilter {
    @Override
    public void columnFamilyLogNumberMap(Map<Integer, Long> numbers, Map<String, Integer> ids) {}

    @Override
    public LogRecordFoundResult logRecordFound(
        long number, String file, WriteBatch batch, WriteBatch replacement) {
      return new LogRecordFoundResult(WalProcessingOption.STOP_REPLAY, false);
    }

    @Override
    public String name() {
      return "skip-logs";
    }
  }
}

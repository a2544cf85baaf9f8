package io.relais.plugins.rocksdb;

import io.relais.storage.table.StoreException;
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
  /// RocksDB numbers table files, logs and manifests with one counter.
  ///
  /// @param tableFiles the numbers of the listed table files
  /// @param lastSequence no write in the table files has a higher sequence number
  private record Manifest(long number, List<Long> tableFiles, long lastSequence) {}

  private FileCheck() {}

  static void ofCheckpoint(Path folder) throws IOException {
    TableEngine.requireNone(LogCheck.checkComplete(folder));
    if (!readManifest(folder).tableFiles.containsAll(tableFilesIn(folder))) {
      throw StoreException.damage("The manifest in " + folder + " is incomplete", null);
    }
  }

  static void ofUsedTables(Path folder) throws IOException {
    Manifest manifest = readManifest(folder);
    List<Path> logs = LogCheck.logsIn(folder);
    // Restored tables may have no log yet. They get their identity when they are first opened.
    if (logs.isEmpty() && Files.exists(folder.resolve("IDENTITY"))) {
      throw StoreException.damage("The write-ahead log in " + folder + " is missing", null);
    }
    if (!logs.isEmpty() && lacksWritesBefore(logs.getFirst(), manifest, tableFilesIn(folder))) {
      throw StoreException.damage(
          "The writes before %s are missing, so the manifest is incomplete or an older log is lost"
              .formatted(logs.getFirst()),
          null);
    }
  }

  /// A gap in the sequence numbers is not enough, because a flush drops deletions that cancel a
  /// write. The order of the files must also show that the manifest lacks a flush. A running store
  /// flushes into a table file after it has created the next log. A starting store first flushes,
  /// then creates a log, and then a manifest.
  private static boolean lacksWritesBefore(Path oldestLog, Manifest manifest, List<Long> tableFiles)
      throws IOException {
    long log = numberOf(oldestLog.getFileName().toString());
    long newestListed = manifest.tableFiles.stream().max(Long::compare).orElse(0L);
    boolean lacksFlush =
        log > manifest.number
            ? newestListed < log
            : tableFiles.stream().anyMatch(file -> file > newestListed && file < log);
    return lacksFlush && LogCheck.firstSequence(oldestLog) > manifest.lastSequence + 1;
  }

  private static List<Long> tableFilesIn(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.matches("\\d+\\.sst"))
          .map(FileCheck::numberOf)
          .toList();
    }
  }

  private static long numberOf(String fileName) {
    return Long.parseLong(fileName.replaceAll("\\D", ""));
  }

  private static Manifest readManifest(Path folder) throws IOException {
    if (Files.notExists(folder.resolve("CURRENT"))) {
      throw StoreException.damage("The file " + folder.resolve("CURRENT") + " is missing", null);
    }
    RocksDB.loadLibrary();
    try (var withoutLogs = new SkipLogs();
        var options = new Options().setMaxOpenFiles(64).setWalFilter(withoutLogs);
        RocksDB db = RocksDB.openReadOnly(options, folder.toString())) {
      BlobFiles.checkComplete(db, folder);
      return new Manifest(
          numberOf(Files.readString(folder.resolve("CURRENT"))),
          db.getLiveFilesMetaData().stream().map(file -> numberOf(file.fileName())).toList(),
          db.getLatestSequenceNumber());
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

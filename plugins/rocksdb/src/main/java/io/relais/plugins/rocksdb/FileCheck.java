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

/// Detects data loss that RocksDB accepts silently. RocksDB creates a new store in an empty folder,
/// does not notice a missing write-ahead log (WAL), and deletes the SST files that a truncated
/// manifest does not list.
final class FileCheck {
  /// A summary of the manifest. RocksDB numbers SST files, WAL files and manifests with a single
  /// counter.
  ///
  /// @param tableFiles the numbers of the SST files that the manifest lists
  /// @param lastSequence an upper bound for the sequence numbers of the writes in the SST files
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
    // A missing WAL is damage only if the store has been opened before, because a freshly restored
    // store may have no WAL yet. RocksDB creates the IDENTITY file when it first opens a store.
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

  /// Whether writes that precede the oldest WAL file are missing. A gap in the sequence numbers is
  /// not sufficient evidence, because a flush drops deletions that cancel a write. The file numbers
  /// must also show that the manifest lacks the SST file of a flush.
  ///
  /// Files are numbered in the order of their creation, which differs between two cases. A running
  /// store creates the next WAL file and then the SST file. A starting store creates the SST file,
  /// then a WAL file, and then a manifest.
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

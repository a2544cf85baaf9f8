package io.relais.plugins.rocksdb;

import io.relais.storage.table.StoreException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongPredicate;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;

/// Stores each very large value in its own blob file. In an SST file, such a value would be a
/// single block, and RocksDB keeps one block in native memory for every file that it searches or
/// compacts.
final class BlobFiles {
  static final String SUFFIX = ".blob";

  /// The minimum size of a value that goes into a blob file. No record is this large with the
  /// default payload limit.
  private static final long VALUE_BYTES_MIN = 2 << 20;

  private static final long STEP_BYTES = 16 << 20;

  private static final int FOOTER_BYTES = 32;
  private static final int FOOTER_MAGIC = 2_395_959;

  private BlobFiles() {}

  /// Enables blob files with one value each. Such a file is deleted together with its value, so no
  /// garbage collection is needed.
  static Options enable(Options options) {
    return options.setEnableBlobFiles(true).setMinBlobSize(VALUE_BYTES_MIN).setBlobFileSize(1);
  }

  /// Checks that all blob files exist and are complete. RocksDB refuses to open if an SST file is
  /// missing or truncated, but does not check blob files.
  static void checkComplete(RocksDB db, Path folder) throws IOException, RocksDBException {
    for (String name : db.getLiveFiles(false).files) {
      Path file = Path.of(folder.toString(), name);
      if (name.endsWith(SUFFIX) && (Files.notExists(file) || !hasFooter(file))) {
        throw StoreException.damage("The file " + file + " is missing or incomplete", null);
      }
    }
  }

  private static boolean hasFooter(Path file) throws IOException {
    try (var in = new RandomAccessFile(file.toFile(), "r")) {
      if (in.length() < FOOTER_BYTES) {
        return false;
      }
      in.seek(in.length() - FOOTER_BYTES);
      return Integer.reverseBytes(in.readInt()) == FOOTER_MAGIC;
    }
  }

  /// Verifies the blob files, if there are any, by reading all records. RocksDB only verifies a
  /// blob's checksum when it reads the value.
  ///
  /// @param afterStep receives the number of bytes read in each step, and returns whether to
  ///   continue
  static void verify(RocksDB db, LongPredicate afterStep) throws RocksDBException {
    if (db.getLongProperty("rocksdb.num-blob-files") == 0) {
      return;
    }
    byte[] nothing = {};
    byte[] from = nothing;
    try (var reads = new ReadOptions().setFillCache(false)) {
      long bytes;
      // use a new iterator per step, because an open one would pin obsolete files while the caller
      // pauses
      do {
        bytes = 0;
        try (RocksIterator records = db.newIterator(reads)) {
          for (records.seek(from); records.isValid(); records.next()) {
            bytes += records.key(nothing) + records.value(nothing); // fetches only the lengths
            if (bytes >= STEP_BYTES) {
              byte[] last = records.key();
              from = Arrays.copyOf(last, last.length + 1);
              break;
            }
          }
          records.status();
        }
      } while (afterStep.test(bytes) && bytes >= STEP_BYTES);
    }
  }
}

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

/// Keeps each huge value in a file of its own. In a table file, such a value would be one block,
/// and RocksDB holds a block of every file that it searches or compacts in native memory.
final class BlobFiles {
  static final String ENDING = ".blob";

  /// More than any record needs with the default payload limit.
  private static final long VALUE_BYTES_MIN = 2 << 20;

  private static final long STEP_BYTES = 16 << 20;

  private static final int FOOTER_BYTES = 32;
  private static final int FOOTER_MAGIC = 2_395_959;

  private BlobFiles() {}

  /// A file with one value is deleted with that value, so no garbage collection is needed.
  static Options enable(Options options) {
    return options.setEnableBlobFiles(true).setMinBlobSize(VALUE_BYTES_MIN).setBlobFileSize(1);
  }

  /// Unlike a table file, a missing or truncated blob file does not keep RocksDB from opening.
  static void checkComplete(RocksDB db, Path folder) throws IOException, RocksDBException {
    for (String name : db.getLiveFiles(false).files) {
      Path file = Path.of(folder.toString(), name);
      if (name.endsWith(ENDING) && (Files.notExists(file) || !hasFooter(file))) {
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

  /// If there are blob files, reads all records. RocksDB compares the checksum of such a value only
  /// when it reads the value.
  ///
  /// @param afterStep gets the bytes of each step, and returns whether to continue
  static void verify(RocksDB db, LongPredicate afterStep) throws RocksDBException {
    if (db.getLongProperty("rocksdb.num-blob-files") == 0) {
      return;
    }
    byte[] nothing = {};
    byte[] from = nothing;
    try (var reads = new ReadOptions().setFillCache(false)) {
      long bytes;
      do { // an open iterator would keep deleted files while the caller pauses
        bytes = 0;
        try (RocksIterator records = db.newIterator(reads)) {
          for (records.seek(from); records.isValid(); records.next()) {
            bytes += records.key(nothing) + records.value(nothing); // only their lengths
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

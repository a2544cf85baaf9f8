package io.relais.storage.table;

import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// The sorted key-value store that holds the broker's persistent data. Changes are written in
/// batches. Keys are compared as unsigned bytes. The first byte of a key identifies its table.
///
/// Owner: the applier. Errors are [StoreException]s. After a failed write, nothing more may be
/// written.
public interface Tables extends AutoCloseable {
  /// Whether data survives a crash of the machine after a sync.
  boolean isDurable();

  byte @Nullable [] get(byte[] key);

  /// Opens a cursor for the keys from `from` (inclusive) to `below` (exclusive). The cursor sees
  /// only data that has already been written.
  Cursor cursor(byte[] from, byte[] below);

  /// Writes a batch atomically, and then clears `writes`.
  ///
  /// @param sync whether to wait until this and all earlier writes are on disk
  void write(Writes writes, boolean sync);

  /// How many bytes can still be written. Does not include the space that is needed to merge files.
  long usableBytes();

  /// Starts to free the space of the write-ahead log early if the log exceeds this size.
  default void limitLog(long bytesMax) {}

  /// The heap that the written records need, or 0 if they are in files.
  default long heapBytes() {
    return 0;
  }

  /// The value of [#heapBytes] from which the store refuses new messages.
  default long heapBytesMax() {
    return Long.MAX_VALUE;
  }

  /// Frees the disk space of deleted data in the background.
  void reclaim();

  /// The size of the files, including deleted data. Empty while [#reclaim] is running, or if the
  /// tables do not use files.
  default OptionalLong settledBytes() {
    return OptionalLong.empty();
  }

  /// Removes the deleted and overwritten values of a key range from the files. May be called from
  /// any thread.
  default void purge(byte[] from, byte[] below) {}

  /// Does most of the work of a [#checkpoint] in advance, so that a checkpoint right afterwards is
  /// quick. May be called from any thread.
  default void prepareCheckpoint() {}

  /// Copies all tables while they are in use. May be called from any thread, but not while the
  /// tables are being closed.
  ///
  /// @param into a folder that does not exist yet, on the same disk
  void checkpoint(Path into);

  /// Reads all data and verifies the checksums.
  ///
  /// @throws StoreException with the name of a damaged file
  default void verify() {}

  /// Verifies the checksums of one file after another, while the tables are in use. May be called
  /// from any thread, but not while the tables are being closed.
  ///
  /// @param afterFile receives the number of bytes verified in each step, and returns whether to
  ///   continue. A step covers one table file, or part of the huge values that are stored in
  ///   separate files
  /// @throws StoreException with the name of a damaged file
  default void scrub(LongPredicate afterFile) {}

  /// Checks that a folder from [#checkpoint] can be opened and read completely. May be called from
  /// any thread.
  ///
  /// @throws StoreException with the name of a damaged file
  default void verifyCheckpoint(Path folder) {}

  @Override
  void close();
}

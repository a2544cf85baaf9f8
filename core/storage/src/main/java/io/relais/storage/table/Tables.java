package io.relais.storage.table;

import java.nio.file.Path;
import java.util.OptionalLong;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// Sorted keys with values, which store the state. Changes are written in batches. Keys are
/// compared as unsigned bytes. The first byte of a key says to which table it belongs.
///
/// Owner: the applier's thread. Errors are [StoreException]s. After a failed write, nothing more
/// may be written.
public interface Tables extends AutoCloseable {
  /// Whether data survives a crash of the machine after a sync.
  boolean isDurable();

  byte @Nullable [] get(byte[] key);

  /// Opens a cursor for the keys from `from` to `below`, without `below`. It sees only data that
  /// was written before.
  Cursor cursor(byte[] from, byte[] below);

  /// Writes a batch completely, and clears it.
  ///
  /// @param sync whether to wait until this and all earlier writes are on disk
  void write(Writes writes, boolean sync);

  /// How many bytes can still be written. Does not include the space that is needed to merge files.
  long usableBytes();

  /// Frees the disk space of deleted data in the background.
  void reclaim();

  /// The size of the files, including deleted data. Empty while [#reclaim] runs, and without files.
  default OptionalLong settledBytes() {
    return OptionalLong.empty();
  }

  /// Removes the deleted and overwritten values of these keys from the files. Any thread.
  default void purge(byte[] from, byte[] below) {}

  /// Does most of the work of a [#checkpoint], so that one right afterwards is quick. Any thread.
  default void prepareCheckpoint() {}

  /// Copies all tables while they are in use. Any thread, but not while the tables are being
  /// closed.
  ///
  /// @param into a folder that does not exist yet, on the same disk
  void checkpoint(Path into);

  /// Reads everything and compares the checksums.
  ///
  /// @throws StoreException with the name of a damaged file
  default void verify() {}

  /// Compares the checksums of one file after another, while the tables are in use. Any thread, but
  /// not while the tables are being closed.
  ///
  /// @param afterFile gets the size of each file, or of a group of huge values, and returns whether
  ///   to continue
  /// @throws StoreException with the name of a damaged file
  default void scrub(LongPredicate afterFile) {}

  /// Checks that a folder from [#checkpoint] can be opened and read completely. Any thread.
  ///
  /// @throws StoreException with the name of a damaged file
  default void verifyCheckpoint(Path folder) {}

  @Override
  void close();
}

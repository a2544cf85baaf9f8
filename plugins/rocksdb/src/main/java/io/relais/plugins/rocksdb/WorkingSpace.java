package io.relais.plugins.rocksdb;

import java.io.File;
import java.util.function.LongSupplier;

/// The disk space that RocksDB needs temporarily to flush and compact its files. That space is
/// never usable for data. The part that is in use already lowers the disk's free space, so only the
/// remaining part is subtracted. The usable space therefore stays the same during a compaction.
///
/// Owner: the applier.
final class WorkingSpace {
  /// The maximum size of a compaction, as a multiple of the memtable size. A compaction merges four
  /// level-0 files with the base level, which is as large as those four files. Meanwhile, one more
  /// file may be written to each of the two levels. Other levels have the same limit.
  static final int COMPACTION_MEMTABLES = 12;

  /// A store of more memtables has too many files to list them several times per second. Its few
  /// unfinished files are small in comparison.
  private static final int LISTED_MEMTABLES_MAX = 128;

  private static final int ATTEMPTS_MAX = 3;

  private final File folder;
  private final long memtableBytes;
  private final LongSupplier freeBytes;
  private final LongSupplier finishedBytes;

  /// @param finishedBytes the size of all complete SST and blob files, including those that a
  ///   compaction has not installed or deleted yet
  WorkingSpace(
      File folder, long memtableBytes, LongSupplier freeBytes, LongSupplier finishedBytes) {
    this.folder = folder;
    this.memtableBytes = memtableBytes;
    this.freeBytes = freeBytes;
    this.finishedBytes = finishedBytes;
  }

  long compactionBytes(long liveBytes) {
    return Math.min(liveBytes, COMPACTION_MEMTABLES * memtableBytes);
  }

  /// @param liveBytes the size of the SST and blob files that hold the current data
  /// @param unflushedBytes the size of the memtables. A flush needs that space twice: for the WAL,
  ///   and for the new file
  long usableBytes(long liveBytes, long unflushedBytes) {
    long neededBytes = liveBytes + compactionBytes(liveBytes) + 2 * unflushedBytes;
    long before = freeBytes.getAsLong();
    for (int attempt = 1; ; attempt++) {
      long usedBytes = usedBytes(unflushedBytes);
      long free = freeBytes.getAsLong();
      // Measure again if files were written or deleted in between.
      if (Math.abs(free - before) <= memtableBytes / 4 || attempt == ATTEMPTS_MAX) {
        return Math.min(free, before) - Math.max(0, neededBytes - usedBytes);
      }
      before = free;
    }
  }

  private long usedBytes(long unflushedBytes) {
    long finished = finishedBytes.getAsLong();
    File[] files = finished > LISTED_MEMTABLES_MAX * memtableBytes ? null : folder.listFiles();
    if (files == null) {
      return finished + unflushedBytes;
    }
    long bytes = 0;
    for (File file : files) {
      String name = file.getName();
      if (name.endsWith(".sst") || name.endsWith(".log") || name.endsWith(BlobFiles.SUFFIX)) {
        bytes += file.length(); // 0 if the file has just been deleted
      }
    }
    return bytes;
  }
}

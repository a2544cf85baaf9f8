package io.relais.plugins.rocksdb;

import static java.util.Objects.requireNonNull;

import io.relais.storage.table.Cursor;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongPredicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Checkpoint;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.Env;
import org.rocksdb.FlushOptions;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.SstFileManager;
import org.rocksdb.SstFileReader;
import org.rocksdb.Status;
import org.rocksdb.WALRecoveryMode;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/// Keeps the store's key-value data in RocksDB, whose write-ahead log (WAL) makes synced writes
/// durable.
///
/// Owner: the applier. [#reclaim] works on its own thread, and any thread may call [#checkpoint].
/// Limits: native memory for the block cache and two memtables, and [WorkingSpace] on the disk.
public final class RocksTables implements Tables {
  private static final long WRITE_BUFFER_MAX = 64L << 20;
  private static final long WRITE_BUFFER_MIN = 2L << 20;

  // the letter of a table and the ID of a queue
  private static final int HINT_PREFIX_BYTES = 1 + Long.BYTES;

  // Bloom filter size as a fraction of the memtable size
  private static final double WRITE_BUFFER_BLOOM = 0.02;

  // Use one block cache shard. By default, RocksDB creates 64, none of which could hold the filter
  // of an SST file with millions of small records. Each read of such a file would then load its
  // filter from disk.
  private static final int CACHE_SHARD_BITS = 0;

  // The size of RocksDB's base level (the first level after level 0), as a multiple of the memtable
  // size.
  private static final int LEVEL_BASE_MEMTABLES = 4;

  // A disk holds at least this many memtables, so that a flush is small compared to the room beside
  // a full queue.
  private static final int DISK_MEMTABLES = 64;

  // With more level-0 files than this and no space to compact them, `reclaim` does nothing. Its
  // flush would add another level-0 file, and RocksDB stops writes if there are too many.
  private static final int LEVEL0_FILES_MAX = 16;

  // RocksDB's words for a failed read call. The system's reason follows, in any language.
  private static final Pattern READ_ERROR = Pattern.compile("While (pread|reading) ");

  private final Path folder;
  private final long writeBufferBytes;
  private final SstFileManager files;
  private final WorkingSpace workingSpace;
  private final LRUCache cache;
  private final BloomFilter bloom;
  private final Options options;
  private final RocksDB db;
  private final WriteOptions synced = new WriteOptions().setSync(true);
  private final WriteOptions unsynced = new WriteOptions().setSync(false);
  private final ReadOptions reads = new ReadOptions();
  private final AtomicBoolean reclaiming = new AtomicBoolean();
  private @Nullable Thread reclaimer;
  // keeps the store from closing while a checkpoint is in progress
  private final Object copying = new Object();
  private boolean closed;

  private RocksTables(
      Path folder,
      long writeBufferBytes,
      SstFileManager files,
      LRUCache cache,
      BloomFilter bloom,
      Options options,
      RocksDB db) {
    this.folder = folder;
    this.writeBufferBytes = writeBufferBytes;
    this.files = files;
    this.workingSpace =
        new WorkingSpace(
            folder.toFile(),
            writeBufferBytes,
            folder.toFile()::getUsableSpace,
            files::getTotalSize);
    this.cache = cache;
    this.bloom = bloom;
    this.options = options;
    this.db = db;
  }

  /// Opens the RocksDB database in a folder, and creates it if necessary.
  ///
  /// @param cacheBytes the size of the block cache
  /// @throws StoreException if the database cannot be read
  public static RocksTables open(Path folder, long cacheBytes) {
    return open(folder, cacheBytes, false);
  }

  /// Opens an existing RocksDB database in read-only mode.
  public static RocksTables openToRead(Path folder, long cacheBytes) {
    return open(folder, cacheBytes, true);
  }

  private static RocksTables open(Path folder, long cacheBytes, boolean readOnly) {
    RocksDB.loadLibrary();
    var cache = new LRUCache(cacheBytes, CACHE_SHARD_BITS);
    var bloom = new BloomFilter(10);
    long writeBufferBytes = writeBufferBytes(folder);
    SstFileManager files = fileManager(folder);
    Options options =
        options(cache, bloom, writeBufferBytes)
            .setSstFileManager(files)
            // Allow fallocate only if there is plenty of free space. Each new file then takes as
            // much space as a memtable, which its size does not show.
            .setAllowFAllocate(folder.toFile().getUsableSpace() > DISK_MEMTABLES * writeBufferBytes)
            .setCreateIfMissing(!readOnly);
    try {
      RocksDB db =
          readOnly
              ? RocksDB.openReadOnly(options, folder.toString())
              : RocksDB.open(options, folder.toString());
      return new RocksTables(folder, writeBufferBytes, files, cache, bloom, options, db);
    } catch (RocksDBException e) {
      options.close();
      files.close();
      bloom.close();
      cache.close();
      throw failure("open", folder, e);
    }
  }

  /// Chooses the memtable size. On a small disk, the memtable and its WAL must be smaller. The
  /// memtable must also be smaller on a machine with little memory, which is inferred from the heap
  /// size.
  private static long writeBufferBytes(Path folder) {
    try {
      Files.createDirectories(folder);
      long total =
          folder.toFile().getTotalSpace(); // works in a chroot too, where mounts are hidden
      // Rounded, because the JVM reports a little less than -Xmx.
      long heap = Long.highestOneBit(Runtime.getRuntime().maxMemory() / 8 * 9);
      return Math.clamp(
          Math.min(total / DISK_MEMTABLES, heap / 16), WRITE_BUFFER_MIN, WRITE_BUFFER_MAX);
    } catch (IOException e) {
      throw new StoreException("Cannot use the folder " + folder + ": " + e.getMessage(), e);
    }
  }

  /// Creates the manager that tracks the total size of the files and prevents compactions that
  /// would not fit on the disk.
  private static SstFileManager fileManager(Path folder) {
    try {
      return new SstFileManager(Env.getDefault());
    } catch (RocksDBException e) {
      throw new StoreException("Cannot open the store in " + folder + ": " + e.getMessage(), e);
    }
  }

  /// Makes the memtable remember where it last inserted a key of each queue. The next entry or
  /// deletion of that queue is nearby, so RocksDB need not search the whole memtable.
  private static Options withInsertHints() {
    var settings = new Properties(); // the Java API has no setter for this option
    settings.put(
        "memtable_insert_with_hint_prefix_extractor", "rocksdb.CappedPrefix." + HINT_PREFIX_BYTES);
    try (var database = new DBOptions();
        var table = requireNonNull(ColumnFamilyOptions.getColumnFamilyOptionsFromProps(settings))) {
      return new Options(database, table);
    }
  }

  private static Options options(LRUCache cache, BloomFilter bloom, long writeBufferBytes) {
    var table =
        new BlockBasedTableConfig()
            .setBlockCache(cache)
            .setFilterPolicy(bloom)
            .setCacheIndexAndFilterBlocks(true)
            .setPinL0FilterAndIndexBlocksInCache(true)
            .setFormatVersion(5);
    CompressionType none = CompressionType.NO_COMPRESSION;
    CompressionType lz4 = CompressionType.LZ4_COMPRESSION;
    return BlobFiles.enable(withInsertHints())
        .setTableFormatConfig(table)
        .setWriteBufferSize(writeBufferBytes)
        .setMaxWriteBufferNumber(2)
        // Give the memtable a Bloom filter, because many lookups are for keys that do not exist
        // yet, for example new topics.
        .setMemtableWholeKeyFiltering(true)
        .setMemtablePrefixBloomSizeRatio(WRITE_BUFFER_BLOOM)
        .setTargetFileSizeBase(writeBufferBytes)
        .setMaxBytesForLevelBase(LEVEL_BASE_MEMTABLES * writeBufferBytes)
        .setMaxCompactionBytes(WorkingSpace.COMPACTION_MEMTABLES * writeBufferBytes)
        .setCompressionPerLevel(List.of(none, none, lz4, lz4, lz4, lz4, lz4))
        .setLevelCompactionDynamicLevelBytes(true)
        .setMaxBackgroundJobs(2)
        .setMaxOpenFiles(512)
        .setParanoidChecks(true)
        // Stop reading the WAL at the first damaged record. LogCheck has already verified that this
        // loses no synced data.
        .setWalRecoveryMode(WALRecoveryMode.PointInTimeRecovery)
        .setRecycleLogFileNum(0) // LogCheck only reads the non-recycled WAL format
        .setAllowConcurrentMemtableWrite(false) // there is one writer
        .setEnableWriteThreadAdaptiveYield(false)
        .setStatsDumpPeriodSec(0)
        .setStatsPersistPeriodSec(0)
        .setSkipStatsUpdateOnDbOpen(true)
        .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
        .setKeepLogFileNum(2)
        .setMaxLogFileSize(1 << 20);
  }

  @Override
  public boolean isDurable() {
    return true;
  }

  @Override
  public byte @Nullable [] get(byte[] key) {
    try {
      return db.get(reads, key);
    } catch (RocksDBException e) {
      throw failure("read", e);
    }
  }

  @Override
  public Cursor cursor(byte[] from, byte[] below) {
    return new RocksCursor(from, below);
  }

  @Override
  public void write(Writes writes, boolean sync) {
    try (var batch = new WriteBatch(writes.toByteArray())) {
      writes.clear(); // frees a large batch before the slow part
      db.write(sync ? synced : unsynced, batch);
    } catch (RocksDBException e) {
      throw failure("write", e);
    }
  }

  private StoreException failure(String operation, RocksDBException e) {
    return failure(operation, folder, e);
  }

  static StoreException failure(String operation, Path folder, RocksDBException e) {
    String message = "Cannot %s the store in %s: %s".formatted(operation, folder, e.getMessage());
    // Use the error message instead of the status code to tell a read error from damaged data,
    // because RocksDB also reports some I/O errors as corruption.
    if (READ_ERROR.matcher(message).find()) {
      return StoreException.readError(message, e);
    }
    boolean isCorrupt = e.getStatus() != null && e.getStatus().getCode() == Status.Code.Corruption;
    boolean isDamage =
        isMissingFile(e)
            ? isCorrupt || operation.equals("open") || message.contains(BlobFiles.SUFFIX)
            : isCorrupt && !message.contains("IO error");
    return isDamage ? StoreException.damage(message, e) : new StoreException(message, e);
  }

  /// The Java API has no name for RocksDB's `PathNotFound` subcode. If another error wraps that
  /// status, the message has RocksDB's own words for it, which are never translated.
  private static boolean isMissingFile(RocksDBException e) {
    Status status = e.getStatus();
    return (status != null
            && status.getCode() == Status.Code.IOError
            && status.getSubCode() == Status.SubCode.Undefined)
        || String.valueOf(e.getMessage()).contains("No such file or directory");
  }

  @Override
  public long usableBytes() {
    long free = folder.toFile().getUsableSpace();
    long stored = files.getTotalSize();
    long toFlush = number("rocksdb.cur-size-all-mem-tables");
    // Limit the space for SST files, leaving room for the WAL while a memtable is being flushed.
    // The limit must stay above the current size of the files, because otherwise the next flush and
    // all later writes would fail.
    files.setMaxAllowedSpaceUsage(stored + Math.max(free / 2 + 1, free - 2 * writeBufferBytes));
    long live = number("rocksdb.live-sst-files-size") + number("rocksdb.live-blob-file-size");
    return workingSpace.usableBytes(live, toFlush);
  }

  @Override
  public void limitLog(long bytesMax) {
    long bytes = number("rocksdb.cur-size-active-mem-table");
    boolean isDue =
        bytesMax < writeBufferBytes
            && bytes > Math.max(bytesMax, writeBufferBytes / 8)
            && bytes < folder.toFile().getUsableSpace() / 2
            && number("rocksdb.num-immutable-mem-table") == 0
            && number("rocksdb.num-files-at-level0") <= LEVEL0_FILES_MAX;
    if (isDue) {
      try (var flush = new FlushOptions()) {
        db.flush(flush.setWaitForFlush(false).setAllowWriteStall(true));
      } catch (RocksDBException e) {
        throw failure("write", e);
      }
    }
  }

  private long number(String property) {
    try {
      return Long.parseLong(db.getProperty(property));
    } catch (RocksDBException e) {
      throw failure("read", e);
    }
  }

  /// Returns the size of the SST files plus the WAL, or empty while space is being reclaimed. The
  /// WAL size is estimated from the memtables, which are about as large.
  @Override
  public OptionalLong settledBytes() {
    return reclaiming.get()
        ? OptionalLong.empty()
        : OptionalLong.of(files.getTotalSize() + number("rocksdb.cur-size-all-mem-tables"));
  }

  @Override
  public void reclaim() {
    boolean isStuck =
        number("rocksdb.num-files-at-level0") > LEVEL0_FILES_MAX
            && folder.toFile().getUsableSpace()
                < workingSpace.compactionBytes(files.getTotalSize());
    boolean canFlush =
        number("rocksdb.cur-size-all-mem-tables") < folder.toFile().getUsableSpace() / 2;
    if (isStuck || !canFlush || !reclaiming.compareAndSet(false, true)) {
      return;
    }
    reclaimer =
        Thread.ofPlatform()
            .name("relais-reclaim")
            .daemon()
            .start(
                () -> {
                  try (var flush = new FlushOptions().setWaitForFlush(true);
                      var compact = new CompactRangeOptions()) {
                    db.flush(flush);
                    db.compactRange(null, null, null, compact);
                  } catch (RocksDBException e) {
                    // The next write will get the same error, which makes the process exit.
                    System.getLogger(RocksTables.class.getName())
                        .log(
                            System.Logger.Level.WARNING,
                            "Space was not reclaimed: " + e.getMessage());
                  } finally {
                    reclaiming.set(false);
                  }
                });
  }

  @Override
  public void purge(byte[] from, byte[] below) {
    prepareCheckpoint();
    synchronized (copying) {
      if (!closed) {
        try (var compact = new CompactRangeOptions()) {
          compact.setBottommostLevelCompaction(
              CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
          db.compactRange(null, from, below, compact);
        } catch (RocksDBException e) {
          throw failure("compact", e);
        }
      }
    }
  }

  @Override
  public void prepareCheckpoint() {
    synchronized (copying) {
      if (!closed) {
        try (var flush = new FlushOptions().setWaitForFlush(true)) {
          db.flush(flush);
        } catch (RocksDBException e) {
          throw failure("write", e);
        }
      }
    }
  }

  /// Creates hard links to files that no longer change. This is fast and needs little space.
  @Override
  public void checkpoint(Path into) {
    synchronized (copying) {
      if (closed) {
        throw new StoreException("The store is being closed");
      }
      try (Checkpoint checkpoint = Checkpoint.create(db)) {
        checkpoint.createCheckpoint(into.toString());
      } catch (RocksDBException e) {
        throw failure("copy", e);
      }
    }
  }

  @Override
  public void verify() {
    try {
      db.verifyChecksum();
      BlobFiles.verify(db, unused -> true);
    } catch (RocksDBException e) {
      throw failure("verify", e);
    }
  }

  @Override
  public void scrub(LongPredicate afterFile) {
    for (LiveFileMetaData live : db.getLiveFilesMetaData()) {
      Path file = Path.of(live.path(), live.fileName());
      // Use default options instead of the store's, so that the block cache is not affected.
      try (var plain = new Options();
          var reader = new SstFileReader(plain)) {
        reader.open(file.toString());
        reader.verifyChecksum();
      } catch (RocksDBException e) {
        if (isLive(live.fileName())) { // otherwise, a compaction has replaced the file
          throw Files.exists(file)
              ? failure("verify", e)
              : StoreException.damage("The file " + file + " is missing", e);
        }
      }
      if (!afterFile.test(live.size())) {
        return;
      }
    }
    try {
      BlobFiles.verify(db, afterFile);
    } catch (RocksDBException e) {
      throw failure("verify", e);
    }
  }

  private boolean isLive(String fileName) {
    return db.getLiveFilesMetaData().stream().anyMatch(live -> live.fileName().equals(fileName));
  }

  @Override
  public void verifyCheckpoint(Path checkpoint) {
    try {
      // Use `check` rather than `checkComplete`, to accept an incomplete end of the WAL: a write
      // may have been in progress when the checkpoint was created.
      TableEngine.requireNone(LogCheck.check(checkpoint));
      try (Tables copy = openToRead(checkpoint, 1 << 20)) {
        copy.verify();
      }
    } catch (IOException e) {
      throw new StoreException("Cannot read " + checkpoint + ": " + e.getMessage(), e);
    }
  }

  @Override
  public void close() {
    synchronized (copying) {
      closed = true;
    }
    Thread working = reclaimer;
    if (working != null) {
      db.cancelAllBackgroundWork(true);
      try {
        working.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    reads.close();
    synced.close();
    unsynced.close();
    db.close();
    options.close();
    files.close();
    bloom.close();
    cache.close();
  }

  private final class RocksCursor implements Cursor {
    private final Slice below;
    private final ReadOptions bounds;
    private final RocksIterator iterator;

    RocksCursor(byte[] from, byte[] below) {
      this.below = new Slice(below);
      this.bounds = new ReadOptions().setIterateUpperBound(this.below);
      this.iterator = db.newIterator(bounds);
      seek(from);
    }

    @Override
    public boolean isValid() {
      return iterator.isValid();
    }

    @Override
    public byte[] key() {
      return iterator.key();
    }

    @Override
    public byte[] value() {
      return iterator.value();
    }

    @Override
    public void next() {
      iterator.next();
      check();
    }

    @Override
    public void seek(byte[] key) {
      iterator.seek(key);
      check();
    }

    private void check() {
      if (iterator.isValid()) {
        return;
      }
      try {
        iterator.status();
      } catch (RocksDBException e) {
        throw failure("read", e);
      }
    }

    @Override
    public void close() {
      iterator.close();
      bounds.close();
      below.close();
    }
  }
}

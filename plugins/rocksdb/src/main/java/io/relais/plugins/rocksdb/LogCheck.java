package io.relais.plugins.rocksdb;

import io.relais.storage.table.TableEngine.Damage;
import io.relais.storage.table.Writes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// Checks a store's write-ahead log (WAL) files before the store is opened. RocksDB reads the WAL
/// up to the first damaged record and ignores the rest. That is correct at the end of the newest
/// file, which may be incomplete after a power failure. Anywhere else, data would be lost silently.
///
/// Each write batch contains two counts ([Writes#head]): how many commands the store had applied,
/// and how many of those had been synced to disk when the batch was written. If a complete batch
/// after the damage shows that the damaged part had been synced, data has been lost. Otherwise,
/// nothing after the damage was ever acknowledged, and RocksDB may ignore it.
///
/// A WAL file consists of 32 KiB blocks. A record starts with a checksum (4 bytes, CRC-32C of type
/// and data, rotated and offset), a length (2 bytes) and a type (1 byte), all little-endian. A
/// record never spans blocks. A batch is either a single record, or is split into a first record,
/// any number of middle records and a last record.
public final class LogCheck {
  private static final int BLOCK = 32 * 1024;
  private static final int HEADER = 7;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int LAST = 4;
  private static final int MASK = 0xa282ead8;

  // applied-command count in the last write batch before the damage
  private long lastBeforeDamage = -1;
  private @Nullable Damage damage;
  // applied-command count in the first write batch after the damage
  private long firstAfterDamage = -1;
  private boolean wasSynced;

  private LogCheck() {}

  /// @param folder the store's folder, which does not have to exist
  /// @return the first damage, or an empty list if the WAL is intact or only its end is incomplete
  public static List<Damage> check(Path folder) throws IOException {
    return check(folder, false);
  }

  /// Like [#check], but also truncates an incomplete end of the WAL.
  public static List<Damage> checkAndCut(Path folder) throws IOException {
    return check(folder, true);
  }

  /// Like [#check], but an incomplete end counts as damage.
  static List<Damage> checkComplete(Path folder) throws IOException {
    Damage damage = read(logsIn(folder)).damage;
    return damage == null ? List.of() : List.of(damage);
  }

  /// Returns RocksDB's sequence number of the first batch in a WAL file, or 0 if the file does not
  /// begin with an intact record.
  static long firstSequence(Path log) throws IOException {
    try (InputStream in = Files.newInputStream(log)) {
      ByteBuffer block = ByteBuffer.wrap(in.readNBytes(BLOCK)).order(ByteOrder.LITTLE_ENDIAN);
      return block.limit() >= HEADER && length(block, 0) >= Writes.HEADER
          ? block.getLong(HEADER)
          : 0;
    }
  }

  /// Returns the WAL files, oldest first. Sorts by length first, because the names grow by a digit
  /// after a million files.
  static List<Path> logsIn(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().matches("\\d+\\.log"))
          .sorted(
              Comparator.comparingInt((Path file) -> file.toString().length())
                  .thenComparing(Comparator.naturalOrder()))
          .toList();
    }
  }

  private static LogCheck read(List<Path> logs) throws IOException {
    var check = new LogCheck();
    for (Path log : logs) {
      check.read(log);
    }
    return check;
  }

  private static List<Damage> check(Path folder, boolean cuts) throws IOException {
    List<Path> logs = logsIn(folder);
    LogCheck check = read(logs);
    Damage damage = check.damage;
    if (damage != null && !check.wasSynced && cuts) {
      // Do not truncate if a newer WAL file has batches. RocksDB may already have flushed the
      // older, damaged file and ignore it, so truncating there would discard valid batches.
      if (check.firstAfterDamage < 0 || damage.file().equals(logs.getLast())) {
        cut(damage, logs);
      }
    }
    return damage != null && check.wasSynced ? List.of(damage) : List.of();
  }

  /// Truncates the WAL at the given point. RocksDB can do this itself, but it never finishes on
  /// some of the data that a power failure leaves.
  ///
  /// @param logs all WAL files. The files after the one that contains `end` are emptied, because
  ///   they contain no complete batch
  private static void cut(Damage end, List<Path> logs) throws IOException {
    for (Path log : logs.reversed()) {
      boolean isLast = log.equals(end.file());
      try (FileChannel channel = FileChannel.open(log, StandardOpenOption.WRITE)) {
        channel.truncate(isLast ? end.offset() : 0);
        channel.force(true);
      }
      if (isLast) {
        return;
      }
    }
  }

  private void read(Path log) throws IOException {
    try (FileChannel channel = FileChannel.open(log, StandardOpenOption.READ)) {
      ByteBuffer block = ByteBuffer.allocate(BLOCK).order(ByteOrder.LITTLE_ENDIAN);
      long size = channel.size();
      for (long start = 0; start < size && !wasSynced; start += BLOCK) {
        block.clear();
        int read = 0;
        while (block.hasRemaining() && read >= 0) {
          read = channel.read(block, start + block.position());
        }
        block.flip();
        read(log, start, block);
      }
    }
  }

  private void read(Path log, long start, ByteBuffer block) {
    int at = 0;
    while (block.limit() - at >= HEADER) {
      int length = length(block, at);
      if (length >= 0) {
        onRecord(block, at, length);
        at += HEADER + length;
      } else {
        if (isZero(block, at)) {
          // This part was never written. It is the end of the log, unless more data follows.
          onDamage(log, start + at);
          return;
        }
        onDamage(log, start + at);
        at++; // an intact record may start at any later byte
      }
    }
    if (block.limit() < BLOCK && at < block.limit() && !isZero(block, at)) {
      onDamage(log, start + at); // a truncated header
    }
  }

  private void onDamage(Path log, long offset) {
    if (damage == null) {
      damage = new Damage(log, offset);
    }
  }

  private void onRecord(ByteBuffer block, int at, int length) {
    int type = block.get(at + 6);
    int data = at + HEADER;
    if (type != FULL && type != FIRST || length < Writes.HEAD_AT + 2 * Long.BYTES) {
      return;
    }
    if (block.get(data + Writes.HEADER) != Writes.PUT
        || block.get(data + Writes.HEADER + 2) != Writes.HEAD_KEY) {
      return; // not a batch that Relais wrote
    }
    ByteBuffer head =
        block.slice(data + Writes.HEAD_AT, 2 * Long.BYTES).order(ByteOrder.BIG_ENDIAN);
    long position = head.getLong();
    long synced = head.getLong();
    if (damage == null) {
      lastBeforeDamage = position;
      return;
    }
    if (firstAfterDamage < 0) {
      firstAfterDamage = position;
    }
    wasSynced |= lastBeforeDamage >= 0 && synced > lastBeforeDamage || synced >= firstAfterDamage;
  }

  /// @return the length of the record's data, or -1 if no complete record starts here
  private static int length(ByteBuffer block, int at) {
    int length = block.getShort(at + 4) & 0xFFFF;
    int type = block.get(at + 6);
    if (type < FULL || type > LAST || at + HEADER + length > block.limit()) {
      return -1;
    }
    var crc = new CRC32C();
    crc.update(block.slice(at + 6, 1 + length));
    int sum = (int) crc.getValue();
    int masked = Integer.rotateRight(sum, 15) + MASK;
    return masked == block.getInt(at) ? length : -1;
  }

  private static boolean isZero(ByteBuffer block, int from) {
    for (int i = from; i < block.limit(); i++) {
      if (block.get(i) != 0) {
        return false;
      }
    }
    return true;
  }
}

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

/// Checks the write-ahead logs of a store before it is opened. RocksDB reads a log up to the first
/// damaged record, and ignores the rest. This is right at the end of the newest log, which may be
/// incomplete after a power cut. Anywhere else, data would be lost without notice.
///
/// Each batch contains its position, and the last position that was synced when it was written
/// ([Writes#head]). If a complete batch after the damage says that the damaged part was synced,
/// then data is lost. Otherwise nothing after the damage was ever acknowledged, and RocksDB may
/// ignore it.
///
/// A log consists of blocks of 32 KiB. A record starts with a checksum (4 bytes, CRC-32C of type
/// and data, rotated and offset), a length (2 bytes) and a type (1 byte), all little-endian. It
/// does not continue in the next block. A batch is a single record, or several: a first, middle
/// ones and a last.
public final class LogCheck {
  private static final int BLOCK = 32 * 1024;
  private static final int HEADER = 7;
  private static final int FULL = 1;
  private static final int FIRST = 2;
  private static final int LAST = 4;
  private static final int MASK = 0xa282ead8;

  private long lastWhole = -1; // position of the last batch before the damage
  private @Nullable Damage damage;
  private long firstBehind = -1; // position of the first batch behind it
  private boolean wasSynced;

  private LogCheck() {}

  /// @param folder the folder of a store, which may not exist
  /// @return the first damage; empty if only the end of the log is incomplete
  public static List<Damage> check(Path folder) throws IOException {
    return check(folder, false);
  }

  /// Like [#check], but also removes an incomplete end.
  public static List<Damage> checkAndCut(Path folder) throws IOException {
    return check(folder, true);
  }

  /// Like [#check], but an incomplete end counts as damage.
  static List<Damage> checkComplete(Path folder) throws IOException {
    Damage damage = read(logsIn(folder)).damage;
    return damage == null ? List.of() : List.of(damage);
  }

  /// RocksDB's sequence number of the first batch in a log; 0 if the log has no intact beginning.
  static long firstSequence(Path log) throws IOException {
    try (InputStream in = Files.newInputStream(log)) {
      ByteBuffer block = ByteBuffer.wrap(in.readNBytes(BLOCK)).order(ByteOrder.LITTLE_ENDIAN);
      return block.limit() >= HEADER && length(block, 0) >= Writes.HEADER
          ? block.getLong(HEADER)
          : 0;
    }
  }

  /// The oldest comes first. A name grows by a digit after a million files.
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
      // If a newer log has batches, it stays, because RocksDB may no longer need the older one.
      if (check.firstBehind < 0 || damage.file().equals(logs.getLast())) {
        cut(damage, logs);
      }
    }
    return damage != null && check.wasSynced ? List.of(damage) : List.of();
  }

  /// RocksDB can do this itself. But with some data that a power cut leaves, it never finishes.
  ///
  /// @param logs those after the end are emptied, because they contain no complete batch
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
        at++; // a whole record may follow anywhere behind it
      }
    }
    if (block.limit() < BLOCK && at < block.limit() && !isZero(block, at)) {
      onDamage(log, start + at); // a header that is cut off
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
      return; // none of ours
    }
    ByteBuffer head =
        block.slice(data + Writes.HEAD_AT, 2 * Long.BYTES).order(ByteOrder.BIG_ENDIAN);
    long position = head.getLong();
    long synced = head.getLong();
    if (damage == null) {
      lastWhole = position;
      return;
    }
    if (firstBehind < 0) {
      firstBehind = position;
    }
    wasSynced |= lastWhole >= 0 && synced > lastWhole || synced >= firstBehind;
  }

  /// @return the length of the data; -1 if this is not a complete record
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

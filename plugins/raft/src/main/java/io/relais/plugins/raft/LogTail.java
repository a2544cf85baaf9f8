package io.relais.plugins.raft;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.relais.storage.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the end of the log before Ratis reads it. A power cut can leave any part of what was
/// written after the last sync, and Ratis refuses such a file. The node has not confirmed these
/// entries to anyone, so it can drop them.
///
/// A node must not drop entries that it has confirmed. It could then vote for a leader that lacks
/// them. Damage can look exactly like a power cut, so [SyncedMark] tells the two apart.
final class LogTail {
  private static final Logger LOG = LoggerFactory.getLogger(LogTail.class);
  private static final Pattern OPEN = Pattern.compile(RaftLog.SEGMENT + "inprogress_(\\d+)");
  private static final Pattern CLOSED = Pattern.compile(RaftLog.SEGMENT + "\\d+-(\\d+)");
  static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);

  /// An entry that had been on the disk is corrupt or missing.
  static final class Damaged extends IOException {
    private static final long serialVersionUID = 1;

    Damaged(String message) {
      super(message);
    }
  }

  private LogTail() {}

  /// @param synced the index of an entry that is known to have been on the disk
  /// @param checkpoint the index of the last entry in the newest checkpoint
  /// @throws IOException also if an entry up to `synced` is damaged or missing
  static void repair(Path folder, long synced, long checkpoint) throws IOException {
    long last = checkpoint;
    try (var files = Files.list(folder)) {
      for (Path file : files.toList()) {
        Matcher open = OPEN.matcher(file.getFileName().toString());
        Matcher closed = CLOSED.matcher(file.getFileName().toString());
        if (open.matches()) {
          last = Math.max(last, repairOpen(file, Long.parseLong(open.group(1)), synced));
        } else if (closed.matches()) { // Ratis syncs a file before it gives it this name
          last = Math.max(last, Long.parseLong(closed.group(1)));
        }
      }
    }
    if (last < synced) {
      throw new Damaged(
          "the log ends at entry %d, but this node had stored entries up to %d"
              .formatted(last, synced));
    }
  }

  /// @param first the index of the first entry in the file
  /// @return the index of the last entry that remains
  private static long repairOpen(Path file, long first, long synced) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    int end = 0;
    long last = first - 1;
    if (bytes.length >= HEADER.length
        && Arrays.equals(bytes, 0, HEADER.length, HEADER, 0, HEADER.length)) {
      end = HEADER.length;
      for (int size = entrySize(bytes, end); size > 0; size = entrySize(bytes, end)) {
        end += size;
        last++;
      }
    }
    if (isZeroFrom(bytes, end)) {
      return last; // Ratis fills the file with zeros in advance
    }
    if (last < synced) {
      throw new Damaged(
          "entry %d at byte %d of %s is damaged, and this node had stored entries up to %d"
              .formatted(last + 1, end, file, synced));
    }
    LOG.warn(
        "The log is incomplete after entry {}, which can happen after a power failure. Dropping the rest"
            + " of {} from byte {}",
        last,
        file,
        end);
    // Synced at once. Otherwise, the next power cut could mix the old rest with new entries.
    if (last < first) {
      Files.delete(file);
      PrivateFiles.sync(file.resolveSibling("."));
    } else {
      try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
        channel.truncate(end).force(true);
      }
    }
    return last;
  }

  /// An entry has its length as a varint, its content, and a CRC-32C of both.
  ///
  /// @return the size of all three, or 0 if no intact entry begins here
  static int entrySize(byte[] bytes, int at) throws IOException {
    var in = CodedInputStream.newInstance(bytes, at, bytes.length - at);
    int length;
    try {
      length = in.readRawVarint32();
    } catch (InvalidProtocolBufferException e) {
      return 0; // the file ends, or these bytes are not a number
    }
    if (length <= 0 || length > bytes.length - at - in.getTotalBytesRead() - Integer.BYTES) {
      return 0;
    }
    int checked = in.getTotalBytesRead() + length;
    var checksum = new CRC32C();
    checksum.update(bytes, at, checked);
    boolean isIntact = (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(at + checked);
    return isIntact ? checked + Integer.BYTES : 0;
  }

  private static boolean isZeroFrom(byte[] bytes, int from) {
    for (int at = from; at < bytes.length; at++) {
      if (bytes[at] != 0) {
        return false;
      }
    }
    return true;
  }
}

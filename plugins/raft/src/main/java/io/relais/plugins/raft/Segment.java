package io.relais.plugins.raft;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/// A segment file of the log, with the range of entries that its name states.
///
/// @param last the index of the last entry, or [#OPEN] if Ratis is still appending to the file
record Segment(Path file, long first, long last) {
  static final long OPEN = Long.MAX_VALUE;

  private static final Pattern NAME =
      Pattern.compile(RaftLog.SEGMENT + "(?:inprogress_)?(\\d+)(?:-(\\d+))?");
  private static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);
  private static final int VARINT_BYTES_MAX = 5;
  private static final int PART_BYTES = 64 << 10;

  /// The intact entries at the beginning of a segment.
  ///
  /// @param last the index of the last intact entry, or `first - 1` if there is none
  /// @param bytes the file offset at which the intact entries end
  /// @param hasRest whether the intact entries are followed by anything other than the zeros that
  ///   Ratis preallocates
  record Contents(Segment segment, long last, int bytes, boolean hasRest) {}

  /// Returns the segments in a folder in index order, or an empty list if the folder does not
  /// exist.
  static List<Segment> allIn(Path folder) throws IOException {
    List<Segment> found = new ArrayList<>();
    if (!Files.notExists(folder)) {
      try (var files = Files.list(folder)) {
        for (Path file : files.toList()) {
          Matcher name = NAME.matcher(file.getFileName().toString());
          if (name.matches()) {
            long last = name.group(2) == null ? OPEN : Long.parseLong(name.group(2));
            found.add(new Segment(file, Long.parseLong(name.group(1)), last));
          }
        }
      }
    }
    found.sort(Comparator.comparingLong(Segment::first).thenComparingLong(Segment::last));
    return found;
  }

  /// @param consumer receives the intact entries. Each entry references the array that holds the
  ///   whole file
  Contents read(Consumer<LogEntryProto> consumer) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    long next = first;
    int end = 0;
    if (Arrays.equals(Arrays.copyOf(bytes, HEADER.length), HEADER)) {
      for (end = HEADER.length; next <= last; next++) {
        int size = entrySize(bytes, end);
        LogEntryProto entry = size == 0 ? null : parse(bytes, end, size);
        if (entry == null || entry.getIndex() != next) {
          break;
        }
        consumer.accept(entry);
        end += size;
      }
    }
    return new Contents(this, next - 1, end, !isZeroFrom(bytes, end));
  }

  /// Reads a single entry, allocating only one array of the entry's size.
  ///
  /// @throws IOException if no intact entry with this term and index begins at the offset
  static LogEntryProto readEntry(Path file, long offset, TermIndex expected) throws IOException {
    byte[] bytes;
    try (var in = new RandomAccessFile(file.toFile(), "r")) {
      byte[] start = readAt(in, offset, VARINT_BYTES_MAX);
      int length = Math.min(declaredLength(start, 0), RaftSettings.ENTRY_BYTES_MAX);
      bytes = readAt(in, offset, VARINT_BYTES_MAX + length + Integer.BYTES);
    }
    int size = entrySize(bytes, 0);
    LogEntryProto entry = size == 0 ? null : parse(bytes, 0, size);
    if (entry == null || !TermIndex.valueOf(entry).equals(expected)) {
      throw new IOException(
          "Entry %d at byte %d of %s is corrupt or missing"
              .formatted(expected.getIndex(), offset, file));
    }
    return entry;
  }

  /// Reads in chunks, because the JDK copies each chunk through native memory.
  ///
  /// @return the bytes, fewer than `count` if the file ends first
  private static byte[] readAt(RandomAccessFile in, long offset, int count) throws IOException {
    byte[] bytes = new byte[Math.clamp(in.length() - offset, 0, count)];
    in.seek(offset);
    for (int done = 0; done < bytes.length; done += PART_BYTES) {
      in.readFully(bytes, done, Math.min(bytes.length - done, PART_BYTES));
    }
    return bytes;
  }

  private static LogEntryProto parse(byte[] bytes, int at, int size) throws IOException {
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, at, size).newCodedInput();
    in.enableAliasing(true);
    var unused = in.pushLimit(in.readRawVarint32());
    return LogEntryProto.parseFrom(in);
  }

  /// Validates the entry at an offset. An entry consists of its length as a varint, its content,
  /// and a CRC-32C of both.
  ///
  /// @return the total size of the three parts, or 0 if no intact entry begins here
  private static int entrySize(byte[] bytes, int at) throws IOException {
    int length = declaredLength(bytes, at);
    int lengthBytes = CodedOutputStream.computeUInt32SizeNoTag(length);
    if (length == 0 || length > bytes.length - at - lengthBytes - Integer.BYTES) {
      return 0;
    }
    int checked = lengthBytes + length;
    var checksum = new CRC32C();
    checksum.update(bytes, at, checked);
    boolean isIntact = (int) checksum.getValue() == ByteBuffer.wrap(bytes).getInt(at + checked);
    return isIntact ? checked + Integer.BYTES : 0;
  }

  /// @return the length, or 0 if the file ends or the bytes are not a valid length
  private static int declaredLength(byte[] bytes, int at) throws IOException {
    try {
      return Math.max(
          0, CodedInputStream.newInstance(bytes, at, bytes.length - at).readRawVarint32());
    } catch (InvalidProtocolBufferException e) {
      return 0;
    }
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

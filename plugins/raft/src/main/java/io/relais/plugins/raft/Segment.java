package io.relais.plugins.raft;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.IOException;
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
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/// A file with entries of the log, as its name describes it.
///
/// @param last [#OPEN] if Ratis is still appending to the file
record Segment(Path file, long first, long last) {
  static final long OPEN = Long.MAX_VALUE;

  private static final Pattern NAME =
      Pattern.compile(RaftLog.SEGMENT + "(?:inprogress_)?(\\d+)(?:-(\\d+))?");
  private static final byte[] HEADER = "RaftLog1".getBytes(US_ASCII);

  /// The intact entries at the beginning of a segment.
  ///
  /// @param last the index of the last intact entry, or the index before the segment
  /// @param bytes where these entries end
  /// @param hasRest whether anything follows but the zeros that Ratis writes in advance
  record Contents(Segment segment, long last, int bytes, boolean hasRest) {}

  /// @param folder may not exist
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

  /// @param each gets the intact entries. They refer to the bytes of the whole file
  Contents read(Consumer<LogEntryProto> each) throws IOException {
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
        each.accept(entry);
        end += size;
      }
    }
    return new Contents(this, next - 1, end, !isZeroFrom(bytes, end));
  }

  private static LogEntryProto parse(byte[] bytes, int at, int size) throws IOException {
    CodedInputStream in = UnsafeByteOperations.unsafeWrap(bytes, at, size).newCodedInput();
    in.enableAliasing(true);
    var unused = in.pushLimit(in.readRawVarint32());
    return LogEntryProto.parseFrom(in);
  }

  /// An entry has its length as a varint, its content, and a CRC-32C of both.
  ///
  /// @return the size of all three, or 0 if no intact entry begins here
  private static int entrySize(byte[] bytes, int at) throws IOException {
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

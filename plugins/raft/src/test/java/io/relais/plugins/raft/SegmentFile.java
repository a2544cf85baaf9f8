package io.relais.plugins.raft;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/// Writes log segment files in the format of Ratis.
final class SegmentFile {
  private SegmentFile() {}

  static LogEntryProto entry(long term, long index, int bytes) {
    return LogEntryProto.newBuilder()
        .setTerm(term)
        .setIndex(index)
        .setStateMachineLogEntry(
            StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[bytes])))
        .build();
  }

  /// Writes the entries to a segment file, and returns the byte offset of each entry.
  static List<Integer> write(Path file, List<LogEntryProto> entries) throws IOException {
    var all = new ByteArrayOutputStream();
    all.write("RaftLog1".getBytes(US_ASCII));
    List<Integer> offsets = new ArrayList<>();
    for (LogEntryProto entry : entries) {
      offsets.add(all.size());
      var record = new ByteArrayOutputStream();
      entry.writeDelimitedTo(record);
      var checksum = new CRC32C();
      checksum.update(record.toByteArray());
      record.writeTo(all);
      all.write(ByteBuffer.allocate(Integer.BYTES).putInt((int) checksum.getValue()).array());
    }
    Files.write(file, all.toByteArray());
    return offsets;
  }
}

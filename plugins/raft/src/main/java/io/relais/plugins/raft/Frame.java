package io.relais.plugins.raft;

import io.relais.cluster.peer.LogLinks.Line;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/// The kinds of frames that nodes exchange to replicate the Raft log. A frame consists of the
/// ordinal of its kind, as one byte, followed by a Ratis message. A response has the same kind as
/// its request.
enum Frame {
  APPEND,
  /// An append request without entries that announces a commit and needs no response.
  NOTICE,
  VOTE,
  CHECKPOINT,
  ELECTION;

  static final int REQUEST_BYTES_MAX = RaftSettings.ENTRY_BYTES_MAX + (1 << 20);
  static final int RESPONSE_BYTES_MAX = 64 << 10;
  private static final int COPIED_BYTES_MAX = 64 << 10;
  private static final List<Frame> ALL = List.of(values());

  void send(MessageLite message, Line line) throws IOException {
    if (message.getSerializedSize() <= COPIED_BYTES_MAX) {
      line.send(with(message));
      return;
    }
    line.send(
        1 + message.getSerializedSize(),
        out -> {
          out.write(ordinal());
          message.writeTo(out);
        });
  }

  byte[] with(MessageLite message) {
    byte[] frame = new byte[1 + message.getSerializedSize()];
    frame[0] = (byte) ordinal();
    try {
      message.writeTo(CodedOutputStream.newInstance(frame, 1, frame.length - 1));
    } catch (IOException e) {
      throw new IllegalStateException("A message is larger than it says", e);
    }
    return frame;
  }

  static Frame kindOf(byte[] frame) throws IOException {
    if (frame.length == 0 || frame[0] < 0 || frame[0] >= ALL.size()) {
      throw new IOException("A log frame has an unknown type");
    }
    return ALL.get(frame[0]);
  }

  static <T> T read(byte[] frame, Parser<T> parser) throws IOException {
    var unused = kindOf(frame);
    return parser.parseFrom(frame, 1, frame.length - 1);
  }
}

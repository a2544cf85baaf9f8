package io.relais.systemtests.machines;

import io.relais.testkit.WebSocketClient;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;

/// Streams the payloads of the binary WebSocket frames that a node sends. Unlike [WebSocketClient],
/// this class does not read a whole frame ahead, so a slow subscriber is also slow within a large
/// message.
///
/// Owner: one thread.
final class FramePayloads extends InputStream {
  private final DataInputStream frames;
  private long remaining;

  FramePayloads(InputStream frames) {
    this.frames = new DataInputStream(frames);
  }

  @Override
  public int read() throws IOException {
    byte[] oneByte = new byte[1];
    return read(oneByte, 0, 1) < 0 ? -1 : oneByte[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    while (remaining == 0) {
      int first = frames.read();
      if (first < 0 || (first & 0x0F) == WebSocketClient.CLOSE) {
        return -1;
      }
      if (first != (0x80 | WebSocketClient.BINARY)) {
        throw new AssertionError("a WebSocket frame begins with " + first);
      }
      int second = frames.readUnsignedByte();
      remaining =
          second == 127 ? frames.readLong() : second == 126 ? frames.readUnsignedShort() : second;
    }
    int bytes = frames.read(into, offset, (int) Math.min(length, remaining));
    remaining -= Math.max(0, bytes);
    return bytes;
  }
}

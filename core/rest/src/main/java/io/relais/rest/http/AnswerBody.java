package io.relais.rest.http;

import java.io.IOException;
import java.io.OutputStream;

/// The body of a response.
final class AnswerBody extends OutputStream {
  /// How the client finds the end of the body.
  enum Kind {
    /// There is no body. Everything that is written is ignored.
    NONE,
    LENGTH,
    CHUNKS,
    /// The end of the body is signaled by closing the connection.
    CLOSE
  }

  private final OutputStream out;
  private final Kind kind;
  private long left;
  private boolean closed;

  AnswerBody(OutputStream out, Kind kind, long length) {
    this.out = out;
    this.kind = kind;
    this.left = length;
  }

  /// Whether the whole body has been written, so that another response can follow on the
  /// connection. Always false if closing the connection signals the end of the body.
  boolean isComplete() {
    return switch (kind) {
      case NONE -> true;
      case LENGTH -> left == 0;
      case CHUNKS -> closed;
      case CLOSE -> false;
    };
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int at, int count) throws IOException {
    if (closed) {
      throw new IOException("The response has ended");
    }
    if (count == 0 || kind == Kind.NONE) {
      return;
    }
    if (kind == Kind.LENGTH && count > left) {
      throw new IOException("The response is longer than its declared length");
    }
    left -= count;
    if (kind == Kind.CHUNKS) {
      out.write(RequestHead.bytes(Integer.toHexString(count) + "\r\n"));
      out.write(bytes, at, count);
      out.write(RequestHead.bytes("\r\n"));
    } else {
      out.write(bytes, at, count);
    }
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      if (kind == Kind.CHUNKS) {
        out.write(RequestHead.bytes("0\r\n\r\n"));
      }
      out.flush();
    }
  }
}

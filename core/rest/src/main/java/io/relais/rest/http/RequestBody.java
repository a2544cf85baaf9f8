package io.relais.rest.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/// The body of a request.
final class RequestBody extends InputStream {
  private static final int LINE_BYTES_MAX = 1_024;
  private static final int TRAILERS_MAX = 100;
  private static final int HEX_DIGITS_MAX = 15;

  /// The request timeout restarts each time this many bytes have been read, so that a long file
  /// upload does not time out. No other request body can be that large.
  private static final int TIMEOUT_RESTART_BYTES = 2 << 20;

  private final HttpConnection connection;
  private final boolean chunked;
  private boolean waitsForContinue;
  private boolean hasReadChunk;
  private long left;
  private boolean ended;
  private long bytesSinceRestart;

  RequestBody(HttpConnection connection, RequestHead head) {
    this.connection = connection;
    this.chunked = head.length() == RequestHead.CHUNKED;
    this.left = Math.max(0, head.length());
    this.ended = head.length() == 0;
    this.waitsForContinue = head.waitsForContinue() && !ended;
  }

  /// Whether the whole body has been read.
  boolean isRead() {
    return ended;
  }

  @Override
  public int read() throws IOException {
    byte[] singleByte = new byte[1];
    return read(singleByte, 0, 1) < 0 ? -1 : singleByte[0] & 0xFF;
  }

  @Override
  public int read(byte[] into, int at, int count) throws IOException {
    try {
      return readFromClient(into, at, count);
    } catch (IOException e) {
      connection.onClientFailure();
      throw e;
    }
  }

  private int readFromClient(byte[] into, int at, int count) throws IOException {
    if (ended) {
      return -1;
    }
    if (count == 0) {
      return 0;
    }
    if (waitsForContinue) {
      waitsForContinue = false;
      connection.out().write(RequestHead.bytes("HTTP/1.1 100 Continue\r\n\r\n"));
      connection.out().flush();
      connection.restartRequestTimeout();
    }
    if (chunked && left == 0) {
      beginChunk();
      if (ended) {
        return -1;
      }
    }
    int read = connection.read(into, at, (int) Math.min(count, left));
    if (read < 0) {
      throw new EOFException("The body ended before it was complete");
    }
    left -= read;
    bytesSinceRestart += read;
    if (bytesSinceRestart >= TIMEOUT_RESTART_BYTES) {
      bytesSinceRestart = 0;
      connection.restartRequestTimeout();
    }
    if (left == 0 && !chunked) {
      end();
    }
    return read;
  }

  private void beginChunk() throws IOException {
    if (hasReadChunk && !line().isEmpty()) {
      throw new IOException("A chunk is longer than its declared size");
    }
    hasReadChunk = true;
    String size = line().split(";", 2)[0].strip();
    if (size.isEmpty()
        || size.length() > HEX_DIGITS_MAX
        || !size.chars().allMatch(c -> Character.digit(c, 16) >= 0)) {
      throw new IOException("A chunk has no size");
    }
    left = Long.parseLong(size, 16);
    if (left == 0) {
      for (int i = 0; !line().isEmpty(); i++) {
        if (i == TRAILERS_MAX) {
          throw new IOException("The body has too many trailers");
        }
      }
      end();
    }
  }

  private void end() {
    ended = true;
    connection.arrived();
  }

  private String line() throws IOException {
    var line = new StringBuilder();
    for (int next = connection.read(); next != '\n'; next = connection.read()) {
      if (next < 0 || line.length() == LINE_BYTES_MAX) {
        throw new IOException("A line between chunks is not terminated");
      }
      if (next != '\r') {
        line.append((char) next);
      }
    }
    return line.toString();
  }
}

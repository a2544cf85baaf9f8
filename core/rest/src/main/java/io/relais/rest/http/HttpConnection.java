package io.relais.rest.http;

import io.relais.api.Json;
import io.relais.api.Problem;
import io.relais.rest.http.Refusals.Reason;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// An HTTP connection, which serves its requests sequentially.
///
/// Owner: its virtual thread. Other threads can close the connection with [#abort]. Limits:
/// [WebServer] closes the connection if the client is too slow. Request heads larger than
/// [#BUFFER_BYTES] share a memory budget.
final class HttpConnection implements Runnable {
  static final int HEAD_BYTES_MAX = 256 << 10;

  private static final Logger LOG = LoggerFactory.getLogger(HttpConnection.class);
  private static final int BUFFER_BYTES = 4_096;
  private static final int DRAINED_BYTES_MAX = 32 << 20;

  /// The size of the socket's send buffer. Without this limit, the operating system could use
  /// megabytes for a client that does not read.
  private static final int SEND_BUFFER_BYTES = 128 << 10;

  private static final int PIECE_BYTES = 16 << 10;
  private static final long IDLE_SECONDS = 60;
  private static final long REQUEST_SECONDS = 30;
  private static final long PIECE_SECONDS = 30;
  private static final long DRAIN_SECONDS = 5;

  private final WebServer server;
  private final Socket socket;
  private final ConnectionSlots slots;
  private final String address;
  private Socket stream;
  private InputStream in = InputStream.nullInputStream();
  private OutputStream out = OutputStream.nullOutputStream();
  private byte[] buffer = new byte[BUFFER_BYTES];
  private int from;
  private int to;
  private volatile long deadlineNanos;
  private volatile boolean hasDeadline;
  private volatile @Nullable Reason timeoutReason;
  private volatile boolean hasClientFailed;

  /// @param address the client's [AddressBlock] (its IPv4 address or IPv6 /64 network), to which
  ///   per-address limits apply
  HttpConnection(WebServer server, Socket socket, ConnectionSlots slots, String address) {
    this.server = server;
    this.socket = socket;
    this.stream = socket;
    this.slots = slots;
    this.address = address;
  }

  /// Returns the client's [AddressBlock] (its IPv4 address or IPv6 /64 network), to which
  /// per-address limits apply.
  String address() {
    return address;
  }

  Socket socket() {
    return socket;
  }

  ConnectionSlots slots() {
    return slots;
  }

  boolean isSecure() {
    return stream != socket;
  }

  @Override
  public void run() {
    try {
      socket.setTcpNoDelay(true);
      socket.setSendBufferSize(SEND_BUFFER_BYTES);
      serveAll();
    } catch (IOException e) {
      LOG.debug("The connection from {} ended: {}", address, e.toString());
    } catch (RuntimeException e) {
      LOG.error("A request from {} failed", address, e);
    } finally {
      slots.leave(this);
      abort();
      server.budget().giveBack(buffer.length - BUFFER_BYTES);
    }
  }

  void serveAll() throws IOException {
    startTimeout(REQUEST_SECONDS, Reason.TIME);
    stream = server.secured(socket);
    in = stream.getInputStream();
    out = new BufferedOutputStream(new DeadlineOutputStream(stream.getOutputStream()));
    boolean more = true;
    while (more) {
      more = serve();
    }
    startTimeout(DRAIN_SECONDS, null);
    stream.close();
  }

  /// Serves one request.
  ///
  /// @return whether the connection stays open
  private boolean serve() throws IOException {
    shrink();
    slots.release(this);
    if (from == to) {
      startTimeout(IDLE_SECONDS, null);
      if (!fill()) {
        return false;
      }
    }
    startTimeout(REQUEST_SECONDS, Reason.TIME);
    RequestHead head;
    try {
      int end = headEnd();
      if (end < 0) {
        return false;
      }
      head = RequestHead.parse(buffer, from, end);
      from = end;
    } catch (BadRequestException e) {
      server.refusals().count(e.reason());
      refuse(e);
      return false;
    }
    var exchange = new Exchange(this, head);
    try {
      server.handler().handle(exchange);
    } catch (IOException e) {
      if (hasClientFailed()) {
        throw e;
      }
      throw new UncheckedIOException(e);
    }
    boolean more = exchange.finish();
    if (!more) {
      drain();
    }
    return more;
  }

  /// Records that the client has left, or has sent a body that cannot be read.
  void onClientFailure() {
    hasClientFailed = true;
  }

  boolean hasClientFailed() {
    return hasClientFailed || socket.isClosed();
  }

  private void refuse(BadRequestException error) throws IOException {
    byte[] problem =
        Json.MAPPER.writeValueAsBytes(
            new Problem("about:blank", error.title(), error.status(), error.getMessage(), null));
    String head =
        "HTTP/1.1 %d %s\r\nContent-Type: application/problem+json\r\nContent-Length: %d\r\nConnection: close\r\n\r\n"
            .formatted(error.status(), error.title(), problem.length);
    out.write(RequestHead.bytes(head));
    out.write(problem);
    out.flush();
    drain();
  }

  // ---- reading

  /// Reads until the buffer contains a complete request head.
  ///
  /// @return the position after the head, or -1 if the client has closed the connection
  private int headEnd() throws IOException, BadRequestException {
    while (from == to || buffer[from] == '\r' || buffer[from] == '\n') {
      if (from < to) {
        from++; // some clients send an empty line after a body
      } else if (!fill()) {
        return -1;
      }
    }
    int scanned = from;
    while (true) {
      for (; scanned < to; scanned++) {
        boolean ends =
            buffer[scanned] == '\n'
                && scanned > from
                && (buffer[scanned - 1] == '\n'
                    || (scanned > from + 1
                        && buffer[scanned - 1] == '\r'
                        && buffer[scanned - 2] == '\n'));
        if (ends) {
          return scanned + 1;
        }
      }
      if (to == buffer.length) {
        int moved = from;
        makeRoom();
        scanned -= moved - from;
      }
      if (!fill()) {
        return -1;
      }
    }
  }

  private void makeRoom() throws BadRequestException {
    if (from > 0) {
      System.arraycopy(buffer, from, buffer, 0, to - from);
      to -= from;
      from = 0;
    } else if (buffer.length >= HEAD_BYTES_MAX) {
      throw new BadRequestException(
          431,
          "Request header fields too large",
          "The URL and headers of a request are limited to " + HEAD_BYTES_MAX + " bytes",
          Reason.HEAD);
    } else if (server.budget().take(buffer.length)) {
      buffer = Arrays.copyOf(buffer, 2 * buffer.length);
    } else {
      throw new BadRequestException(
          503,
          "Unavailable",
          "There are too many large requests at once; try again",
          Reason.MEMORY);
    }
  }

  /// Shrinks the buffer after a large request head, and returns the memory to the budget.
  private void shrink() {
    if (buffer.length > BUFFER_BYTES && to - from <= BUFFER_BYTES) {
      byte[] large = buffer;
      buffer = Arrays.copyOf(Arrays.copyOfRange(large, from, to), BUFFER_BYTES);
      to -= from;
      from = 0;
      server.budget().giveBack(large.length - BUFFER_BYTES);
    }
  }

  /// Reads more data into the buffer.
  ///
  /// @return false if the client has stopped sending
  private boolean fill() throws IOException {
    if (from == to) {
      from = 0;
      to = 0;
    }
    int read = in.read(buffer, to, buffer.length - to);
    to += Math.max(0, read);
    return read >= 0;
  }

  /// Reads bytes of a request body. Returns -1 at the end of the connection's input.
  int read(byte[] into, int at, int count) throws IOException {
    if (from == to) {
      return in.read(into, at, count);
    }
    int available = Math.min(count, to - from);
    System.arraycopy(buffer, from, into, at, available);
    from += available;
    return available;
  }

  int read() throws IOException {
    return from == to && !fill() ? -1 : buffer[from++] & 0xFF;
  }

  /// Reads and discards what the client is still sending, for a short time before the connection is
  /// closed. Closing with unread input would make the operating system reset the connection, and
  /// the client would not receive the response.
  private void drain() throws IOException {
    out.flush();
    shutdownOutput();
    from = to;
    for (long drained = 0; drained < DRAINED_BYTES_MAX && fill(); from = to) {
      drained += to - from;
    }
  }

  // ---- writing

  OutputStream out() {
    return out;
  }

  void shutdownOutput() throws IOException {
    startTimeout(DRAIN_SECONDS, null);
    stream.shutdownOutput();
  }

  /// Restarts the timeout for each piece of the response, so that a long response succeeds as long
  /// as the client keeps reading.
  private final class DeadlineOutputStream extends OutputStream {
    private final OutputStream to;

    DeadlineOutputStream(OutputStream to) {
      this.to = to;
    }

    @Override
    public void write(int b) throws IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int at, int count) throws IOException {
      for (int done = 0; done < count; done += PIECE_BYTES) {
        startTimeout(PIECE_SECONDS, Reason.TIME);
        try {
          to.write(bytes, at + done, Math.min(PIECE_BYTES, count - done));
        } catch (IOException e) {
          onClientFailure();
          throw e;
        }
      }
      hasDeadline = false;
    }

    @Override
    public void flush() throws IOException {
      to.flush();
    }
  }

  // ---- timeouts and closing

  /// Starts a timeout, after which the connection is closed.
  ///
  /// @param reason the reason under which [Refusals] counts the timeout if it expires, or null to
  ///   not count it
  private void startTimeout(long seconds, @Nullable Reason reason) {
    timeoutReason = reason;
    deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    hasDeadline = true;
  }

  /// Restarts the request timeout, after `100 Continue` or after a large part of the request has
  /// arrived.
  void restartRequestTimeout() {
    startTimeout(REQUEST_SECONDS, Reason.TIME);
  }

  /// Cancels the timeout because the request has arrived. Any further delay is caused by the node,
  /// not by the client.
  void arrived() {
    hasDeadline = false;
  }

  /// Closes the connection if the client's timeout has expired. May be called from any thread.
  void abortIfTimedOut(long nowNanos) {
    if (hasDeadline && nowNanos - deadlineNanos > 0) {
      hasDeadline = false;
      Reason reason = timeoutReason;
      if (reason != null) {
        server.refusals().count(reason);
      }
      abort();
    }
  }

  /// Closes the connection. May be called from any thread. This closes the underlying socket,
  /// because closing the TLS layer would wait for the client.
  void abort() {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("The connection from {} did not close cleanly: {}", address, e.toString());
    }
  }
}

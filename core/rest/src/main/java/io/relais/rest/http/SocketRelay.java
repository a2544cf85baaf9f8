package io.relais.rest.http;

import io.relais.runtime.Clock;
import io.relais.runtime.Threads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Copies bytes in both directions between the connection of an HTTP request and a target socket.
/// The HTTP response to the request also comes from the target, as part of the relayed bytes.
///
/// Owner: the thread of the connection. A second thread reads from the client. Limits:
/// [#BUFFER_BYTES] in each direction. A side that does not read slows the other side down.
public final class SocketRelay {
  private static final Logger LOG = LoggerFactory.getLogger(SocketRelay.class);
  private static final int BUFFER_BYTES = 8 << 10;
  private static final int CHECK_MILLIS = 1_000;

  private SocketRelay() {}

  /// Relays bytes until one side closes its connection, and then closes both connections.
  ///
  /// @param mayContinue whether the client may stay connected; checked about once per second
  public static void run(Exchange exchange, Socket target, Clock clock, BooleanSupplier mayContinue)
      throws IOException, InterruptedException {
    HttpConnection connection = exchange.takeConnection();
    Thread upstream =
        Threads.light().name("relais-relay").start(() -> copyFromClient(connection, target));
    try (target) {
      target.setSoTimeout(CHECK_MILLIS);
      if (copyToClient(target.getInputStream(), connection.out(), clock, mayContinue)) {
        // Close only the output, and give the client time to finish sending. Closing the socket
        // with unread input would reset the connection, and the client could lose the last bytes
        // sent to it.
        connection.shutdownOutput();
        upstream.join(CHECK_MILLIS);
      }
    } finally {
      connection.abort();
      upstream.join();
    }
  }

  /// Copies the target's output to the client.
  ///
  /// @return true if `in` has ended, or false if `mayContinue` has returned false
  private static boolean copyToClient(
      InputStream in, OutputStream out, Clock clock, BooleanSupplier mayContinue)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    long checkedNanos = clock.nanos();
    for (int count = 0; count >= 0; count = readOrTimeOut(in, buffer)) {
      if (clock.nanos() - checkedNanos >= TimeUnit.MILLISECONDS.toNanos(CHECK_MILLIS)) {
        if (!mayContinue.getAsBoolean()) {
          return false;
        }
        checkedNanos = clock.nanos();
      }
      out.write(buffer, 0, count);
      out.flush();
    }
    return true;
  }

  private static int readOrTimeOut(InputStream in, byte[] buffer) throws IOException {
    try {
      return in.read(buffer);
    } catch (SocketTimeoutException e) {
      return 0;
    }
  }

  private static void copyFromClient(HttpConnection connection, Socket target) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try {
      try {
        for (int count; (count = connection.read(buffer, 0, buffer.length)) >= 0; ) {
          target.getOutputStream().write(buffer, 0, count);
        }
      } finally {
        target.shutdownOutput();
      }
    } catch (IOException e) {
      LOG.debug("A relayed connection from {} ended: {}", connection.address(), e.toString());
    }
  }
}

package io.relais.broker.listener;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/// A test client's socket. Reads time out after ten seconds.
record Wire(Socket socket) implements AutoCloseable {
  private static final int READ_MILLIS_MAX = 10_000;

  static Wire to(int port) {
    try {
      Socket socket = new Socket();
      socket.connect(
          new InetSocketAddress(InetAddress.getLoopbackAddress(), port), READ_MILLIS_MAX);
      socket.setSoTimeout(READ_MILLIS_MAX);
      return new Wire(socket);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Starts TLS on this socket, and returns after the handshake has completed.
  Wire secured(SSLContext context, String... versions) throws IOException {
    SSLSocket secure =
        (SSLSocket) context.getSocketFactory().createSocket(socket, "127.0.0.1", 0, true);
    if (versions.length > 0) {
      secure.setEnabledProtocols(versions);
    }
    secure.startHandshake();
    return new Wire(secure);
  }

  Wire send(byte... bytes) throws IOException {
    socket.getOutputStream().write(bytes);
    socket.getOutputStream().flush();
    return this;
  }

  Wire send(String text) throws IOException {
    return send(text.getBytes(StandardCharsets.ISO_8859_1));
  }

  byte[] read(int bytes) throws IOException {
    return socket.getInputStream().readNBytes(bytes);
  }

  String readText(int bytes) throws IOException {
    return new String(read(bytes), StandardCharsets.ISO_8859_1);
  }

  /// Reads one byte. Returns 1 if a byte arrived, or 0 at the end of the stream.
  int readToken() throws IOException {
    return socket.getInputStream().read() < 0 ? 0 : 1;
  }

  /// Reads to the end of the stream. Throws if the connection is reset.
  String readToEnd() throws IOException {
    return new String(socket.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
  }

  /// Reads the HTTP status line and headers, up to the empty line.
  String readHttpHead() throws IOException {
    ByteArrayOutputStream head = new ByteArrayOutputStream();
    while (!head.toString(StandardCharsets.ISO_8859_1).endsWith("\r\n\r\n")) {
      int next = socket.getInputStream().read();
      if (next < 0) {
        break;
      }
      head.write(next);
    }
    return head.toString(StandardCharsets.ISO_8859_1);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}

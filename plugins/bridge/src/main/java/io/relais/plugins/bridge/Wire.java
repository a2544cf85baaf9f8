package io.relais.plugins.bridge;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/// A byte stream to and from a broker. Closing it never blocks.
interface Wire extends Closeable {
  InputStream input() throws IOException;

  OutputStream output() throws IOException;

  /// Sets the read timeout, after which a read throws [java.net.SocketTimeoutException].
  void setTimeout(int millis) throws IOException;

  /// @param transport either `plain` itself, or a TLS socket layered over it
  record Tcp(Socket plain, Socket transport) implements Wire {
    @Override
    public InputStream input() throws IOException {
      return transport.getInputStream();
    }

    @Override
    public OutputStream output() throws IOException {
      plain.setTcpNoDelay(true);
      return transport.getOutputStream();
    }

    @Override
    public void setTimeout(int millis) throws IOException {
      plain.setSoTimeout(millis);
    }

    @Override
    public void close() throws IOException {
      plain.close();
    }
  }
}

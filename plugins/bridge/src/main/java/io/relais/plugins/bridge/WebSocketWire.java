package io.relais.plugins.bridge;

import io.relais.runtime.WebService;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.net.http.WebSocketHandshakeException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/// Carries MQTT in binary WebSocket messages, using the JDK's client.
///
/// Owner: one thread reads, and one thread writes. Limits: buffers at most one unread part of a
/// message.
final class WebSocketWire implements Wire, WebSocket.Listener {
  private final BlockingQueue<Optional<ByteBuffer>> parts =
      new LinkedBlockingQueue<>(); // an empty Optional marks the end of the stream
  private final HttpClient client;
  private final WebSocket socket;
  private volatile int timeoutMillis;

  WebSocketWire(URI url, @Nullable SSLContext tls, Duration timeout)
      throws IOException, InterruptedException {
    client = WebService.client(timeout, tls).build();
    try {
      socket =
          client
              .newWebSocketBuilder()
              .subprotocols("mqtt")
              .connectTimeout(timeout)
              .buildAsync(url, this)
              .get();
    } catch (ExecutionException e) {
      client.shutdownNow();
      throw new IOException(
          e.getCause() instanceof WebSocketHandshakeException refused
              ? "it refused the WebSocket with status %d; check the path"
                  .formatted(refused.getResponse().statusCode())
              : WebService.problem(e));
    } catch (InterruptedException e) {
      client.shutdownNow();
      throw e;
    }
  }

  @Override
  public @Nullable CompletionStage<?> onBinary(WebSocket from, ByteBuffer part, boolean isLast) {
    parts.add(Optional.of(ByteBuffer.allocate(part.remaining()).put(part).flip()));
    return null;
  }

  @Override
  public @Nullable CompletionStage<?> onClose(WebSocket from, int status, String reason) {
    parts.add(Optional.empty());
    return null;
  }

  @Override
  public void onError(WebSocket from, Throwable error) {
    LoggerFactory.getLogger(WebSocketWire.class).debug("A WebSocket has failed", error);
    parts.add(Optional.empty());
  }

  /// @return null at the end of the stream
  private @Nullable ByteBuffer nextPart() throws IOException {
    try {
      Optional<ByteBuffer> next = parts.poll(timeoutMillis, TimeUnit.MILLISECONDS);
      if (next == null) {
        throw new SocketTimeoutException();
      }
      socket.request(1);
      return next.orElse(null);
    } catch (InterruptedException e) {
      throw new InterruptedIOException("the bridge has stopped");
    }
  }

  @Override
  public InputStream input() {
    return new InputStream() {
      private @Nullable ByteBuffer part = ByteBuffer.allocate(0);

      @Override
      public int read() throws IOException {
        byte[] single = new byte[1];
        return read(single, 0, 1) < 0 ? -1 : single[0] & 0xFF;
      }

      @Override
      public int read(byte[] to, int at, int maxBytes) throws IOException {
        while (part != null && !part.hasRemaining()) {
          part = nextPart();
        }
        if (part == null) {
          return -1;
        }
        int count = Math.min(maxBytes, part.remaining());
        part.get(to, at, count);
        return count;
      }
    };
  }

  @Override
  public OutputStream output() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int at, int count) throws IOException {
        try {
          socket.sendBinary(ByteBuffer.wrap(bytes, at, count), true).get();
        } catch (ExecutionException e) {
          throw new SocketException("it closed the connection", e);
        } catch (InterruptedException unused) {
          throw new InterruptedIOException("the bridge has stopped");
        }
      }
    };
  }

  @Override
  public void setTimeout(int millis) {
    timeoutMillis = millis;
  }

  @Override
  public void close() {
    socket.abort();
    client.shutdownNow();
  }
}

package io.relais.systemtests.machines;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.util.ReferenceCountUtil;
import io.relais.testkit.Link;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;

/// A TLS client based on BoringSSL. Tests run without the optimizing JIT compiler, so the JDK's TLS
/// would take up most of a run's time.
///
/// Owner: one thread.
final class NativeTls {
  private static final int BUFFER_BYTES = 17 * 1024;

  private final Link plain;
  private final SSLEngine engine;
  private final ByteBuffer received = ByteBuffer.allocate(BUFFER_BYTES).flip();
  private final ByteBuffer decrypted = ByteBuffer.allocate(BUFFER_BYTES).flip();

  private NativeTls(Link plain, SSLEngine engine) {
    this.plain = plain;
    this.engine = engine;
  }

  static Link over(Link plain, SslContext context) throws IOException {
    var tls = new NativeTls(plain, context.newEngine(new UnpooledByteBufAllocator(true, true)));
    tls.engine.beginHandshake();
    tls.shakeHands();
    return new Link(tls.new Input(), tls.new Output(), tls::close, tls::close);
  }

  private void shakeHands() throws IOException {
    for (HandshakeStatus next;
        (next = engine.getHandshakeStatus()) != HandshakeStatus.NOT_HANDSHAKING; ) {
      if (next == HandshakeStatus.NEED_WRAP) {
        encrypt(ByteBuffer.allocate(0));
      } else if (next == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      } else if (!decrypt()) {
        throw new IOException("the node closed the connection during the TLS handshake");
      }
    }
  }

  private void encrypt(ByteBuffer data) throws IOException {
    ByteBuffer record = ByteBuffer.allocate(1024 + data.remaining());
    if (engine.wrap(data, record).getStatus() != SSLEngineResult.Status.OK) {
      throw new IOException("the TLS connection is closed");
    }
    plain.out().write(record.array(), 0, record.position());
  }

  /// @return false at the end of the input
  private boolean decrypt() throws IOException {
    SSLEngineResult result = engine.unwrap(received, decrypted.compact());
    decrypted.flip();
    if (result.getStatus() != SSLEngineResult.Status.BUFFER_UNDERFLOW) {
      return result.getStatus() != SSLEngineResult.Status.CLOSED;
    }
    received.compact();
    int bytes = plain.in().read(received.array(), received.position(), received.remaining());
    received.position(received.position() + Math.max(0, bytes)).flip();
    return bytes >= 0;
  }

  private void close() throws IOException {
    plain.close().close();
    ReferenceCountUtil.release(engine);
  }

  private final class Input extends InputStream {
    @Override
    public int read() throws IOException {
      byte[] oneByte = new byte[1];
      return read(oneByte, 0, 1) < 0 ? -1 : oneByte[0] & 0xFF;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
      while (!decrypted.hasRemaining()) {
        if (!decrypt()) {
          return -1;
        }
      }
      int bytes = Math.min(length, decrypted.remaining());
      decrypted.get(into, offset, bytes);
      return bytes;
    }
  }

  private final class Output extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
      for (var data = ByteBuffer.wrap(from, offset, length); data.hasRemaining(); ) {
        encrypt(data);
      }
    }
  }
}

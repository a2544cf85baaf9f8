package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The first response to a TLS client. It includes the key exchange and the signature, so it is the
/// expensive part of a handshake. Nothing has been sent while it is computed, so if one TLS
/// implementation (BoringSSL) cannot serve the client, the next one (the JDK) can try.
///
/// Owner: the thread of a [TlsQueue], then the channel's loop.
///
/// @param tls the handler that continues the handshake
/// @param records the TLS records to send to the client
record ServerHello(SslHandler tls, ByteBuf records) {
  private static final Logger LOG = LoggerFactory.getLogger(ServerHello.class);

  interface Engine {
    SslHandler newHandler(ByteBufAllocator buffers);
  }

  /// Computes the response to a ClientHello.
  ///
  /// @param hello the client's first record
  /// @return null if no engine accepts the record
  static @Nullable ServerHello to(byte[] hello, TlsContexts identity, ByteBufAllocator buffers) {
    if (HelloRecord.suitsBoringSsl(hello)) {
      for (Engine engine : identity.nativeEngines()) {
        ServerHello answer = attempt(hello, engine.newHandler(buffers));
        if (answer != null) {
          return answer;
        }
      }
    }
    return attempt(hello, identity.context().newHandler(buffers));
  }

  private static @Nullable ServerHello attempt(byte[] hello, SslHandler tls) {
    var answer = new ServerHello(tls, Unpooled.buffer());
    try {
      answer.compute(ByteBuffer.wrap(hello));
      return answer;
    } catch (SSLException | RuntimeException e) {
      // the JDK throws both kinds of exception for bad input
      LOG.trace("{} does not respond to a client: {}", tls.engine().getClass(), e.toString());
      answer.discard();
      return null;
    }
  }

  private void compute(ByteBuffer hello) throws SSLException {
    SSLEngine engine = tls.engine();
    ByteBuffer buffer = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    check(engine.unwrap(hello, buffer));
    for (Runnable task; (task = engine.getDelegatedTask()) != null; ) {
      task.run();
    }
    while (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      check(engine.wrap(ByteBuffer.allocate(0), buffer.clear()));
      if (buffer.position() == 0) {
        break;
      }
      records.writeBytes(buffer.flip());
    }
    if (hello.hasRemaining()
        || !records.isReadable()
        || records.getByte(0) != HelloRecord.HANDSHAKE) {
      throw new SSLException("there is no ServerHello");
    }
  }

  private static void check(SSLEngineResult result) throws SSLException {
    if (result.getStatus() != SSLEngineResult.Status.OK) {
      throw new SSLException(result.toString());
    }
  }

  void discard() {
    records.release();
    ReferenceCountUtil.release(tls.engine());
  }
}

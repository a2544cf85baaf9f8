package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Passes the TLS records of a client with a pre-shared key to its session, one record at a time.
/// It finishes the handshake, and then passes the decrypted data on.
///
/// Owner: the channel's loop. Limits: one incomplete record of [#RECORD_BYTES_MAX].
final class PskDecoder extends ByteToMessageDecoder {
  private static final String REVOKED = "its pre-shared key was removed or changed";
  private static final int HEADER_BYTES = 5;

  /// The size limit of an encrypted record (RFC 5246, 6.2.3).
  private static final int RECORD_BYTES_MAX = HEADER_BYTES + TlsRecords.BYTES_MAX + 2_048;

  private final PskEngine.Session session;
  private @Nullable Handshake handshake; // null after the handshake

  PskDecoder(Handshake handshake, PskEngine.Session session) {
    this.handshake = handshake;
    this.session = session;
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    if (session.isClosed() || (handshake != null && !ctx.channel().isActive())) {
      in.skipBytes(in.readableBytes());
      return;
    }
    if (in.readableBytes() < HEADER_BYTES) {
      return;
    }
    int length = HEADER_BYTES + in.getUnsignedShort(in.readerIndex() + 3);
    if (length > RECORD_BYTES_MAX) {
      in.skipBytes(in.readableBytes());
      exceptionCaught(ctx, new PskEngine.Failure(TlsCauses.OTHER, null));
    } else if (in.readableBytes() >= length) {
      byte[] record = new byte[length];
      in.readBytes(record);
      receive(ctx, record, out);
    }
  }

  private void receive(ChannelHandlerContext ctx, byte[] record, List<Object> out) {
    byte[] data;
    try {
      data = session.receive(record);
    } catch (PskEngine.Failure e) {
      respond(ctx);
      exceptionCaught(ctx, e);
      return;
    }
    respond(ctx);
    Handshake pending = handshake;
    String identity = session.identity();
    if (pending != null && identity != null) {
      handshake = null;
      ctx.channel().attr(TlsCredential.KEY).set(() -> session.isRevoked() ? REVOKED : null);
      pending.securedByKey(identity);
    }
    if (data.length > 0) {
      out.add(Unpooled.wrappedBuffer(data));
    } else if (session.isClosed()) {
      // The connection still handles the packets that the client sent before it closed.
      ctx.fireUserEventTriggered(ChannelInputShutdownEvent.INSTANCE);
    }
  }

  private void respond(ChannelHandlerContext ctx) {
    ByteBuffer records = session.output();
    if (records.hasRemaining()) {
      var unused = ctx.writeAndFlush(Unpooled.wrappedBuffer(records));
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (handshake == null) {
      ctx.fireExceptionCaught(cause);
    } else {
      handshake.fail(Refusal.TLS, cause);
    }
  }
}

package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import java.io.IOException;

/// Encrypts the output for a client with a pre-shared key. Each buffer starts a new TLS record.
///
/// Owner: the channel's loop.
final class PskEncoder extends ChannelOutboundHandlerAdapter {
  private final PskEngine.Session session;

  PskEncoder(PskEngine.Session session) {
    this.session = session;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise)
      throws IOException {
    ByteBuf plain = (ByteBuf) message;
    try {
      // After the client has closed the TLS session, its output is discarded. Failing the write
      // would close the channel before the client's last packets are handled.
      while (plain.isReadable() && !session.isClosed()) {
        byte[] data = new byte[Math.min(plain.readableBytes(), TlsRecords.BYTES_MAX)];
        plain.readBytes(data);
        session.send(data);
        if (plain.isReadable()) {
          var unused = ctx.write(Unpooled.wrappedBuffer(session.output()), ctx.voidPromise());
        }
      }
      var unused = ctx.write(Unpooled.wrappedBuffer(session.output()), promise);
    } finally {
      plain.release();
    }
  }

  @Override
  public void close(ChannelHandlerContext ctx, ChannelPromise promise) throws IOException {
    try {
      if (session.identity() != null && !session.isClosed()) {
        session.close();
        var unused = ctx.writeAndFlush(Unpooled.wrappedBuffer(session.output()));
      }
    } finally {
      var unused = ctx.close(promise);
    }
  }
}

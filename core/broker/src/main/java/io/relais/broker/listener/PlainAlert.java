package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Detects a client that responds to the server certificate with an unencrypted alert. OpenSSL does
/// not encrypt this alert in TLS 1.3, so the TLS engine would only report an unreadable record.
///
/// Owner: the channel's loop.
final class PlainAlert extends ChannelInboundHandlerAdapter {
  private static final int ALERT = 21;
  private static final int FATAL = 2;
  private static final int RECORD_BYTES = 7;

  private final Handshake handshake;

  PlainAlert(Handshake handshake) {
    this.handshake = handshake;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf record = (ByteBuf) message;
    int at = record.readerIndex();
    if (record.readableBytes() == RECORD_BYTES
        && record.getByte(at) == ALERT
        && record.getByte(at + 5) == FATAL) {
      handshake.refuse(Refusal.TLS, TlsCauses.ofAlert(record.getByte(at + 6)));
      record.release();
    } else {
      ctx.pipeline().remove(this);
      ctx.fireChannelRead(record);
    }
  }
}

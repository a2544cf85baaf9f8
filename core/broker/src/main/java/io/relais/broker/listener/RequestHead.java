package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/// Buffers the head of an HTTP request until it is complete. Netty's decoder would create objects
/// for each header as soon as it arrives. These objects need much more memory than the raw bytes,
/// and a slow client could keep them alive for a long time.
///
/// Owner: the channel's loop. Limits: [#BYTES_MAX]. A longer head is passed on incomplete, and the
/// decoder refuses it.
final class RequestHead extends ChannelInboundHandlerAdapter {
  static final int BYTES_MAX = 20 * 1024;

  private final Handshake handshake;
  private final ByteBuf buffer = Unpooled.buffer(0);

  /// The number of leading bytes that are known to be whitespace before the request.
  private int start;

  RequestHead(Handshake handshake) {
    this.handshake = handshake;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf in = (ByteBuf) message;
    int before = buffer.readableBytes();
    buffer.writeBytes(in);
    in.release();
    if (before == 0 && handshake.refuseUnless(Cause.Protocol.HTTP, buffer, Refusal.HTTP)) {
      return;
    }
    if (hasEnd(Math.max(0, before - 2)) || buffer.readableBytes() > BYTES_MAX) {
      ByteBuf all = buffer.retain();
      ctx.pipeline().remove(this);
      ctx.fireChannelRead(all);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    buffer.release();
  }

  /// Whether the head is complete, that is, whether an empty line follows another line. Empty lines
  /// before the request do not count.
  private boolean hasEnd(int from) {
    while (start < buffer.writerIndex() && buffer.getByte(start) <= ' ') {
      start++;
    }
    for (int at = Math.max(start, from); at < buffer.writerIndex() - 1; at++) {
      if (buffer.getByte(at) == '\n') {
        int next = buffer.getByte(at + 1) == '\r' ? at + 2 : at + 1;
        if (next < buffer.writerIndex() && buffer.getByte(next) == '\n') {
          return true;
        }
      }
    }
    return false;
  }
}

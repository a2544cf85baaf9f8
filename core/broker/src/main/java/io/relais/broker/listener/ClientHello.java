package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;

/// Receives the first bytes of a TLS client, and keeps them until it is the client's turn. Until
/// then, nothing more is read.
///
/// Owner: the channel's loop.
final class ClientHello extends ChannelInboundHandlerAdapter {
  private final Handshake handshake;
  private final TlsQueue queue;
  private final Runnable answer = this::answer;
  private @Nullable ChannelHandlerContext context;
  private @Nullable ByteBuf bytes;

  ClientHello(Handshake handshake, TlsQueue queue) {
    this.handshake = handshake;
    this.queue = queue;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf come = (ByteBuf) message;
    if (bytes != null) { // read all the same, since the client has closed
      come.release();
      return;
    }
    context = ctx;
    bytes = come;
    ctx.channel().config().setAutoRead(false);
    if (handshake.awaitTls(come.capacity())) {
      queue.add(answer);
    }
  }

  private void answer() {
    ChannelHandlerContext ctx = context;
    ByteBuf first = bytes;
    if (ctx == null || first == null || !handshake.beginTls()) {
      return;
    }
    bytes = null;
    ctx.fireChannelRead(first);
    ctx.fireChannelReadComplete();
    ctx.pipeline().remove(this);
    ctx.channel().config().setAutoRead(true);
  }

  /// Also called when the channel closes.
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    queue.remove(answer);
    if (bytes != null) {
      bytes.release();
      bytes = null;
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    handshake.fail(Refusal.TLS, cause);
  }
}

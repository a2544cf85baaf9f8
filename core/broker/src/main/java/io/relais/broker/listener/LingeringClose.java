package io.relais.broker.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Closes a connection so that the client can read the last answer. If a socket is closed while
/// there is unread data, the system resets the connection, and the answer can get lost. So this
/// class closes only the sending side. It then ignores everything that arrives, until the client
/// closes its side, but for at most [#LINGER_MILLIS].
///
/// If a connection is refused when it is accepted, this is its only handler. Owner: the channel's
/// loop.
final class LingeringClose extends ChannelInboundHandlerAdapter {
  static final long LINGER_MILLIS = 1_000;

  /// @param last the last write. The handlers of the channel must ignore further input
  static void say(Channel channel, ChannelFuture last) {
    var close =
        channel.eventLoop().schedule(() -> end(channel), LINGER_MILLIS, TimeUnit.MILLISECONDS);
    channel.closeFuture().addListener(unused -> close.cancel(false));
    channel.config().setAutoRead(true);
    last.addListener(
        unused -> {
          SslHandler tls = channel.pipeline().get(SslHandler.class);
          if (tls == null) {
            endOutput(channel);
          } else {
            Future<Void> notified = tls.closeOutbound();
            notified.addListener(unused2 -> endOutput(channel));
          }
        });
  }

  private static void end(Channel channel) {
    var unused = channel.close();
  }

  private static void endOutput(Channel channel) {
    if (channel instanceof DuplexChannel duplex && duplex.isActive()) {
      var unused = duplex.shutdownOutput();
    }
  }

  @Override
  public void handlerAdded(ChannelHandlerContext ctx) {
    say(ctx.channel(), ctx.newSucceededFuture());
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ReferenceCountUtil.release(message);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    var unused = ctx.close(); // it was refused and counted already
  }
}

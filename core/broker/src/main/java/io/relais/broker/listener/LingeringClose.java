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

/// Closes a connection so that the client can still read the last response. If a socket is closed
/// while it has unread data, the system resets the connection, and the response can get lost. So
/// this class closes only the sending side. It then discards all input until the client closes its
/// side, for at most [#LINGER_MILLIS].
///
/// This class is also the only channel handler of a connection that is refused as soon as it is
/// accepted.
///
/// Owner: the channel's loop.
final class LingeringClose extends ChannelInboundHandlerAdapter {
  static final long LINGER_MILLIS = 1_000;

  /// Starts a lingering close.
  ///
  /// @param last the last write. The channel's handlers must ignore further input
  static void closeAfter(Channel channel, ChannelFuture last) {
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
    closeAfter(ctx.channel(), ctx.newSucceededFuture());
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ReferenceCountUtil.release(message);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    var unused = ctx.close(); // the connection has already been refused and counted
  }
}

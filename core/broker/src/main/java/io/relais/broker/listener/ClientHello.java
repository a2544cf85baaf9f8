package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import org.jspecify.annotations.Nullable;

/// Collects the first record from a TLS client, then waits for the client's turn in the [TlsQueue]
/// and for the [ServerHello]. It keeps reading meanwhile, so that it notices if the client
/// disconnects.
///
/// Owner: the channel's loop. Limits: [#BYTES_MAX].
final class ClientHello<A> extends ChannelInboundHandlerAdapter {
  /// Continues the handshake with a certificate or with a pre-shared key.
  interface Responder<A> {
    /// Does the expensive part of the handshake, outside the event loop.
    @Nullable A compute(byte[] hello, ByteBufAllocator buffers);

    /// Adds the TLS handlers to the pipeline, and sends the response.
    ///
    /// @param answer null if none could be computed
    /// @return whether the first record has been consumed
    boolean respond(ChannelHandlerContext ctx, @Nullable A answer);

    /// Frees an answer whose client has disconnected.
    void discard(A answer);
  }

  /// The maximum number of buffered bytes. The JDK accepts a ClientHello of up to 32 KiB.
  private static final int BYTES_MAX = 40 * 1024;

  private final Handshake handshake;
  private final Responder<A> responder;
  private final TlsQueue queue;
  private final ByteBuf bytes = Unpooled.buffer(0, BYTES_MAX);
  // the task that waits in the TlsQueue; null until the first record is complete
  private @Nullable Runnable turn;
  private boolean hadTurn;

  ClientHello(Handshake handshake, Responder<A> responder, TlsQueue queue) {
    this.handshake = handshake;
    this.responder = responder;
    this.queue = queue;
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ByteBuf received = (ByteBuf) message;
    if (received.readableBytes() > bytes.maxWritableBytes()) {
      received.release();
      handshake.refuse(Refusal.TLS, TlsCauses.OTHER);
      return;
    }
    bytes.writeBytes(received);
    received.release();
    if (hadTurn || !handshake.hold(bytes.capacity())) {
      return;
    }
    if (turn == null && bytes.readableBytes() >= HelloRecord.length(bytes)) {
      if (handshake.refuseUnless(Cause.Protocol.TLS, bytes, Refusal.TLS)) {
        return;
      }
      handshake.awaitTls();
      turn = () -> onTurn(ctx);
      queue.add(turn);
    }
  }

  private void onTurn(ChannelHandlerContext ctx) {
    hadTurn = true;
    if (ctx.channel().isActive() && handshake.beginTls()) {
      byte[] hello = ByteBufUtil.getBytes(bytes, 0, HelloRecord.length(bytes));
      queue.compute(() -> responder.compute(hello, ctx.alloc()), answer -> onAnswer(ctx, answer));
    }
  }

  private void onAnswer(ChannelHandlerContext ctx, @Nullable A answer) {
    if (!ctx.channel().isActive()) {
      if (answer != null) {
        responder.discard(answer);
      }
      return;
    }
    if (responder.respond(ctx, answer)) {
      bytes.skipBytes(HelloRecord.length(bytes));
    }
    if (bytes.isReadable()) {
      ctx.fireChannelRead(bytes.copy());
      ctx.fireChannelReadComplete();
    }
    ctx.pipeline().remove(this);
  }

  /// Leaves the queue and frees the buffer. Netty also calls this when the channel closes.
  @Override
  public void handlerRemoved(ChannelHandlerContext ctx) {
    if (turn != null) {
      queue.remove(turn);
    }
    bytes.release();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    handshake.fail(Refusal.TLS, cause);
  }
}

package io.relais.broker.listener;

import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/// Responds to a ClientHello on a listener with pre-shared keys.
record PskResponder(Handshake handshake, PskEngine.Server keys)
    implements ClientHello.Responder<PskResponder.Answer> {
  /// @param failure why the client is refused, or null if the handshake continues
  record Answer(PskEngine.Session session, PskEngine.@Nullable Failure failure) {}

  @Override
  public Answer compute(byte[] hello, ByteBufAllocator buffers) {
    PskEngine.Session session = keys.accept();
    try {
      var unused = session.receive(hello);
      return new Answer(session, null);
    } catch (PskEngine.Failure e) {
      return new Answer(session, e);
    }
  }

  @Override
  public boolean respond(ChannelHandlerContext ctx, @Nullable Answer answer) {
    if (answer == null) {
      handshake.refuse(Refusal.TLS, TlsCauses.OTHER);
      return true;
    }
    var unused = ctx.writeAndFlush(Unpooled.wrappedBuffer(answer.session.output()));
    if (answer.failure == null) {
      ctx.pipeline()
          .addLast(new PskDecoder(handshake, answer.session), new PskEncoder(answer.session));
    } else {
      handshake.fail(Refusal.TLS, answer.failure);
    }
    return true;
  }

  @Override
  public void discard(Answer answer) {
    // A session holds only heap memory.
  }
}

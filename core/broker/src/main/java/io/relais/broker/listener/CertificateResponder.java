package io.relais.broker.listener;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import org.jspecify.annotations.Nullable;

/// Responds to a ClientHello on a listener with a certificate. If no [ServerHello] can be computed,
/// the JDK's TLS engine reads the input from the start and reports any error to the client.
record CertificateResponder(Handshake handshake, TlsContexts identity)
    implements ClientHello.Responder<ServerHello> {
  @Override
  public @Nullable ServerHello compute(byte[] hello, ByteBufAllocator buffers) {
    return ServerHello.to(hello, identity, buffers);
  }

  @Override
  public boolean respond(ChannelHandlerContext ctx, @Nullable ServerHello answer) {
    SslHandler tls = answer == null ? identity.context().newHandler(ctx.alloc()) : answer.tls();
    tls.setHandshakeTimeoutMillis(0); // the Handshake's own deadline covers all steps
    ctx.pipeline().addLast(new PlainAlert(handshake), tls, new TlsGate(handshake, identity));
    if (answer == null) {
      return false;
    }
    handshake.onServerHello();
    var unused = ctx.writeAndFlush(answer.records());
    return true;
  }

  @Override
  public void discard(ServerHello answer) {
    answer.discard();
  }
}

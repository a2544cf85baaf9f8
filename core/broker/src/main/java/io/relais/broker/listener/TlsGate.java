package io.relais.broker.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.security.cert.CertificateException;
import javax.net.ssl.SSLSession;

/// Waits for the end of the TLS handshake.
///
/// Owner: the channel's loop.
final class TlsGate extends ChannelInboundHandlerAdapter {
  private final Handshake handshake;
  private final TlsContexts identity;

  TlsGate(Handshake handshake, TlsContexts identity) {
    this.handshake = handshake;
    this.identity = identity;
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (!(event instanceof SslHandshakeCompletionEvent completion)) {
      ctx.fireUserEventTriggered(event);
      return;
    }
    if (!completion.isSuccess()) {
      handshake.fail(Refusal.TLS, completion.cause());
      return;
    }
    SSLSession session = ctx.pipeline().get(SslHandler.class).engine().getSession();
    TlsCredential credential = identity.credential(session);
    if (credential != null) {
      ctx.channel().attr(TlsCredential.KEY).set(credential);
    }
    try {
      handshake.secured(identity.trustedClient(session));
    } catch (CertificateException e) {
      session.invalidate();
      handshake.fail(Refusal.TLS, e);
      return;
    }
    ctx.pipeline().remove(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    ReferenceCountUtil.release(message); // input from a connection that was refused
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    handshake.fail(Refusal.TLS, cause);
  }
}

package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxySSLTLV;
import io.netty.handler.codec.haproxy.HAProxyTLV;
import io.netty.util.ReferenceCountUtil;
import io.relais.broker.access.Loopback;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/// Handles the PROXY header (version 1 or 2). The only version 2 extensions that it uses are the
/// TLS extensions.
///
/// Owner: the channel's loop. This handler releases the [HAProxyMessage].
final class ProxyHeader extends ChannelInboundHandlerAdapter {
  private static final String ADVICE =
      "Configure the proxy to send version 1 or 2 of the PROXY protocol, for TCP.";
  static final Cause MALFORMED = new Cause("its PROXY header is malformed", ADVICE);
  private static final Cause MISSING = new Cause("it sent no PROXY header", ADVICE);

  private final Handshake handshake;

  private ProxyHeader(Handshake handshake) {
    this.handshake = handshake;
  }

  static void addTo(ChannelPipeline pipeline, Handshake handshake) {
    pipeline.addLast(new FirstByte(handshake), new ProxyHeader(handshake));
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    if (!(message instanceof HAProxyMessage header) || !ctx.channel().isOpen()) {
      // discard input that arrives after the PROXY header was refused
      ReferenceCountUtil.release(message);
      return;
    }
    try {
      SocketAddress client = client(header);
      if (client == null) {
        handshake.refuse(
            Refusal.PROXY,
            new Cause("its PROXY header is for " + header.proxiedProtocol() + ", not TCP", ADVICE));
        return;
      }
      HAProxySSLTLV tls = tls(header);
      ProxyTls required = handshake.settings().proxyTls();
      Cause unmet = unmetRequirement(required, tls);
      if (unmet != null) {
        boolean isHealthCheck = header.command() == HAProxyCommand.LOCAL;
        handshake.refuse(
            isHealthCheck ? Refusal.ABANDONED : Refusal.PROXY, isHealthCheck ? null : unmet);
        return;
      }
      handshake.proxied(
          client,
          tls != null,
          tls != null && required == ProxyTls.USERNAME_FROM_CN ? commonName(tls) : null);
    } finally {
      header.release();
    }
    ctx.pipeline().remove(this); // the decoder removes itself, and passes on the remaining bytes
  }

  /// Returns the client's address, or null if the header names a datagram protocol or an invalid
  /// address. Returns the socket's address if the header contains none, which is the case for the
  /// proxy's health checks (LOCAL) and for unknown or Unix stream clients.
  private @Nullable SocketAddress client(HAProxyMessage header) {
    if (header.command() == HAProxyCommand.LOCAL) {
      return handshake.address();
    }
    return switch (header.proxiedProtocol()) {
      case UNKNOWN, UNIX_STREAM -> handshake.address();
      case TCP4, TCP6 -> {
        InetAddress address = Loopback.literal(header.sourceAddress());
        yield address == null ? null : new InetSocketAddress(address, header.sourcePort());
      }
      case UDP4, UDP6, UNIX_DGRAM -> null;
    };
  }

  /// Returns the header's TLS extension, or null if the client does not use TLS to the proxy.
  private static @Nullable HAProxySSLTLV tls(HAProxyMessage header) {
    for (HAProxyTLV tlv : header.tlvs()) {
      if (tlv instanceof HAProxySSLTLV tls
          && tls.isPP2ClientSSL()
          && header.command() == HAProxyCommand.PROXY) {
        return tls;
      }
    }
    return null;
  }

  /// Returns the cause for refusing the client, or null if the proxy reports everything that is
  /// required.
  private static @Nullable Cause unmetRequirement(ProxyTls required, @Nullable HAProxySSLTLV tls) {
    if (required == ProxyTls.OPTIONAL) {
      return null;
    }
    if (tls == null) {
      return new Cause(
          "the proxy reports no TLS (proxy-tls)",
          "Turn on TLS in the client, and set send-proxy-v2-ssl-cn in HAProxy.");
    }
    // Accept a certificate from this connection or from its TLS session, because a client that
    // resumes a session does not send its certificate again.
    boolean isVerified =
        tls.verify() == 0 && (tls.isPP2ClientCertConn() || tls.isPP2ClientCertSess());
    if (required != ProxyTls.REQUIRED && !isVerified) {
      return new Cause(
          "the proxy reports no verified client certificate (proxy-tls)",
          "Give the client a certificate, and configure the proxy to verify it.");
    }
    if (required == ProxyTls.USERNAME_FROM_CN && commonName(tls) == null) {
      return new Cause(
          "the proxy reports no common name (proxy-tls)",
          "The certificate needs a UTF-8 common name, and HAProxy needs send-proxy-v2-ssl-cn.");
    }
    return null;
  }

  private static @Nullable String commonName(HAProxySSLTLV tls) {
    return tls.encapsulatedTLVs().stream()
        .filter(tlv -> tlv.type() == HAProxyTLV.Type.PP2_TYPE_SSL_CN)
        .map(HAProxyTLV::content)
        .filter(bytes -> ByteBufUtil.isText(bytes, UTF_8))
        .map(bytes -> bytes.toString(UTF_8))
        .filter(name -> !name.isEmpty() && name.indexOf(0) < 0)
        .findFirst()
        .orElse(null);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    if (cause instanceof DecoderException) {
      handshake.refuse(Refusal.PROXY, MALFORMED);
    } else {
      handshake.fail(Refusal.PROXY, cause);
    }
  }

  /// Chooses the decoder for version 1 or 2 from the first byte, or refuses a connection whose
  /// first byte cannot begin a PROXY header.
  private static final class FirstByte extends ChannelInboundHandlerAdapter {
    private final Handshake handshake;

    FirstByte(Handshake handshake) {
      this.handshake = handshake;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
      if (message instanceof ByteBuf bytes && bytes.isReadable()) {
        byte first = bytes.getByte(bytes.readerIndex());
        if (first != 'P' && first != '\r') {
          Cause cause =
              requireNonNullElse(Cause.ofOtherProtocol(Cause.Protocol.PROXY, bytes), MISSING);
          bytes.release();
          handshake.refuse(Refusal.PROXY, cause);
          return;
        }
        ctx.pipeline()
            .replace(this, null, first == 'P' ? new ProxyLine() : new HAProxyMessageDecoder());
      }
      ctx.fireChannelRead(message);
    }
  }
}

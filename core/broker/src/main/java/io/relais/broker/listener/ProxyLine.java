package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyProtocolVersion;
import io.netty.handler.codec.haproxy.HAProxyProxiedProtocol;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decodes version 1 of the PROXY header, and ignores its destination. Netty's decoder requires
/// both addresses to be of the same family, but nginx behind a load balancer can send an IPv6
/// client address together with its own IPv4 address.
///
/// Owner: the channel's loop. Limits: [#BYTES_MAX].
final class ProxyLine extends ByteToMessageDecoder {
  private static final int BYTES_MAX = 108;
  private static final Pattern LINE =
      Pattern.compile("PROXY (?:UNKNOWN.*|TCP([46]) (\\S+) \\S+ (\\d{1,5}) \\d{1,5})\r\n");

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    int beforeEnd = in.bytesBefore(Math.min(BYTES_MAX, in.readableBytes()), (byte) '\n');
    if (beforeEnd < 0 && in.readableBytes() < BYTES_MAX) {
      return;
    }
    Matcher line = LINE.matcher(in.readCharSequence(beforeEnd + 1, US_ASCII));
    if (!line.matches()) {
      in.skipBytes(in.readableBytes());
      throw new DecoderException("The PROXY version 1 header is malformed");
    }
    String source = line.group(2);
    out.add(
        new HAProxyMessage(
            HAProxyProtocolVersion.V1,
            HAProxyCommand.PROXY,
            source == null
                ? HAProxyProxiedProtocol.UNKNOWN
                : HAProxyProxiedProtocol.valueOf("TCP" + line.group(1)),
            source,
            source,
            source == null ? 0 : Integer.parseInt(line.group(3)),
            0));
    ctx.pipeline().remove(this); // removing the decoder passes on the remaining bytes
  }
}

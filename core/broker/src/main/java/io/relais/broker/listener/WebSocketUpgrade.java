package io.relais.broker.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.netty.util.ReferenceCountUtil;
import io.relais.broker.access.Forwarding;
import io.relais.broker.access.Loopback;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Responds to the HTTP request of a WebSocket client, either with an upgrade to MQTT or with an
/// error and its reason. After an upgrade, [WebSocketFrames] replaces the HTTP handlers.
///
/// Owner: the channel's loop. Limits: [#LINE_BYTES_MAX], [#HEADER_BYTES_MAX]. A request with a body
/// is refused.
final class WebSocketUpgrade extends ChannelInboundHandlerAdapter {
  private static final int LINE_BYTES_MAX = 4 * 1024;
  private static final int HEADER_BYTES_MAX = 16 * 1024;
  private static final int CHUNK_BYTES_MAX = 8 * 1024;
  private static final String ADVICE =
      "Check its port, path and subprotocol. A proxy must forward the Upgrade and Connection headers."
          + " The dashboard uses a different port.";
  static final Cause MALFORMED = new Cause("its HTTP request is malformed", ADVICE);

  /// Both sides append this string to the key, see RFC 6455 section 1.3.
  private static final String GUID = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";

  /// The accepted subprotocols. `mqttv3.1` is the name that was used before MQTT 3.1.1.
  /// [MQTT-6.0.0-3]
  private static final List<String> SUBPROTOCOLS = List.of("mqtt", "mqttv3.1");

  /// The prefix of a special subprotocol, which ends with a node ID. The dashboard offers only that
  /// subprotocol to test whether an address leads to its own node, because only that node accepts
  /// it. If the dashboard was opened through a tunnel, the same address can lead to another broker.
  private static final String NODE_PROBE = "relais-node.";

  private static final int ORIGIN_CHARS_MAX = 100;

  private record Answer(Refusal refusal, HttpResponseStatus status, String sentence, Cause cause) {}

  private final Handshake handshake;
  private @Nullable HttpRequest accepted;
  private boolean refused;
  private @Nullable String foreignOrigin;

  private WebSocketUpgrade(Handshake handshake) {
    this.handshake = handshake;
  }

  static void addTo(ChannelPipeline pipeline, Handshake handshake) {
    HttpDecoderConfig limits =
        new HttpDecoderConfig()
            .setMaxInitialLineLength(LINE_BYTES_MAX)
            .setMaxHeaderSize(HEADER_BYTES_MAX)
            .setMaxChunkSize(CHUNK_BYTES_MAX);
    pipeline.addLast(
        new RequestHead(handshake), new HttpServerCodec(limits), new WebSocketUpgrade(handshake));
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    try {
      if (refused) {
        return;
      }
      if (message instanceof HttpRequest request) {
        Answer answer = refusal(ctx, request);
        if (answer != null) {
          refuse(ctx, answer);
          return;
        }
        accepted = request;
      }
      if (message instanceof LastHttpContent && accepted != null) {
        upgrade(ctx, accepted);
      }
    } finally {
      ReferenceCountUtil.release(message);
    }
  }

  private @Nullable Answer refusal(ChannelHandlerContext ctx, HttpRequest request) {
    if (request.decoderResult().isFailure()) {
      Throwable cause = request.decoderResult().cause();
      boolean tooLong =
          cause instanceof TooLongHttpHeaderException || cause instanceof TooLongHttpLineException;
      return tooLong
          ? http(
              HttpResponseStatus.REQUEST_HEADER_FIELDS_TOO_LARGE,
              "The request line has more than "
                  + LINE_BYTES_MAX
                  + " bytes or the headers have more than "
                  + HEADER_BYTES_MAX
                  + ".")
          : http(HttpResponseStatus.BAD_REQUEST, "This is not an HTTP/1.1 request.");
    }
    String path = handshake.settings().path();
    String uri = request.uri();
    int query = uri.indexOf('?');
    if (!handshake.settings().anyPath()
        && !(query < 0 ? uri : uri.substring(0, query)).equals(path)) {
      return http(
          HttpResponseStatus.NOT_FOUND,
          "The only service here is MQTT over WebSocket at " + path + ".");
    }
    HttpHeaders headers = request.headers();
    if (!request.method().equals(HttpMethod.GET)
        || !headers.containsValue(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET, true)
        || !headers.containsValue(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE, true)) {
      return http(
          HttpResponseStatus.UPGRADE_REQUIRED,
          "This is MQTT over WebSocket. Connect with an MQTT client that supports WebSocket.");
    }
    if (!"13".equals(headers.get(HttpHeaderNames.SEC_WEBSOCKET_VERSION))) {
      return http(
          HttpResponseStatus.UPGRADE_REQUIRED, "Only version 13 of WebSocket is supported.");
    }
    String origin = headers.get(HttpHeaderNames.ORIGIN);
    boolean confined =
        Loopback.isAddress(ctx.channel().localAddress()) && Loopback.isAddress(handshake.address());
    if (!handshake.origins().allows(origin, headers.get(HttpHeaderNames.HOST), confined)) {
      foreignOrigin = origin.substring(0, Math.min(origin.length(), ORIGIN_CHARS_MAX));
      String offered = subprotocol(headers);
      if (!handshake.admitsAnyOriginWithPassword()
          || (offered != null && offered.startsWith(NODE_PROBE))) {
        return new Answer(
            Refusal.ORIGIN,
            HttpResponseStatus.FORBIDDEN,
            "This website may not connect. Add its origin to the listener's allowed-origins.",
            new Cause(
                "its origin '%s' is not allowed".formatted(foreignOrigin),
                "Serve a page from localhost. If you trust the origin, add it to the listener's allowed-origins. On a listener without that list, mqtt.any-origin-with-password admits any client that has a password."));
      }
    }
    if (HttpUtil.isTransferEncodingChunked(request) || HttpUtil.getContentLength(request, 0L) > 0) {
      return http(HttpResponseStatus.BAD_REQUEST, "A WebSocket request must not have a body.");
    }
    if (!isKey(headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY))) {
      return http(
          HttpResponseStatus.BAD_REQUEST, "Sec-WebSocket-Key must be 16 bytes encoded in Base64.");
    }
    if (subprotocol(headers) == null) {
      return http(
          HttpResponseStatus.BAD_REQUEST, "Sec-WebSocket-Protocol must offer mqtt (or mqttv3.1).");
    }
    return null;
  }

  private static Answer http(HttpResponseStatus status, String sentence) {
    return new Answer(
        Refusal.HTTP,
        status,
        sentence,
        new Cause(
            "it did not request MQTT over WebSocket, and got %d \"%s\""
                .formatted(status.code(), sentence),
            ADVICE));
  }

  private static boolean isKey(@Nullable String key) {
    if (key == null) {
      return false;
    }
    try {
      return Base64.getDecoder().decode(key.trim()).length == 16;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private @Nullable String subprotocol(HttpHeaders headers) {
    List<String> offered = values(headers, HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL);
    for (String ours : SUBPROTOCOLS) {
      if (offered.contains(ours)) {
        return ours;
      }
    }
    String probe = NODE_PROBE + handshake.node();
    return offered.contains(probe) ? probe : null;
  }

  /// The values of a header that can contain a list and can appear several times.
  private static List<String> values(HttpHeaders headers, CharSequence name) {
    List<String> values = new ArrayList<>();
    for (String line : headers.getAll(name)) {
      for (String value : line.split(",", -1)) {
        values.add(value.trim());
      }
    }
    return values;
  }

  private void refuse(ChannelHandlerContext ctx, Answer answer) {
    refused = true;
    ByteBuf text = Unpooled.copiedBuffer(answer.sentence + "\n", StandardCharsets.UTF_8);
    FullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, answer.status, text);
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/plain; charset=utf-8")
        .setInt(HttpHeaderNames.CONTENT_LENGTH, text.readableBytes())
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    if (answer.status.equals(HttpResponseStatus.UPGRADE_REQUIRED)) {
      response
          .headers()
          .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
          .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13");
    }
    if (handshake.count(answer.refusal, answer.cause())) {
      LingeringClose.closeAfter(ctx.channel(), ctx.writeAndFlush(response));
    } else {
      response.release();
    }
  }

  private void upgrade(ChannelHandlerContext ctx, HttpRequest request) {
    HttpHeaders headers = request.headers();
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1, HttpResponseStatus.SWITCHING_PROTOCOLS, Unpooled.EMPTY_BUFFER);
    response
        .headers()
        .set(HttpHeaderNames.UPGRADE, HttpHeaderValues.WEBSOCKET)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.UPGRADE)
        .set(
            HttpHeaderNames.SEC_WEBSOCKET_ACCEPT,
            acceptance(headers.get(HttpHeaderNames.SEC_WEBSOCKET_KEY)))
        .set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, subprotocol(headers)); // [MQTT-6.0.0-4]
    ChannelFuture sent = ctx.writeAndFlush(response);
    // The dashboard only tested whether this address leads to its node. Close the connection, and
    // count it as abandoned, like a health check.
    if (!SUBPROTOCOLS.contains(subprotocol(headers))) {
      refused = true;
      var unused = handshake.count(Refusal.ABANDONED, null);
      LingeringClose.closeAfter(ctx.channel(), sent);
      return;
    }

    ChannelPipeline pipeline = ctx.pipeline();
    pipeline.addLast(new WebSocketFrames(handshake.settings().transport().isSecure()));
    boolean isTrusted = handshake.isTrustedProxy(handshake.address());
    handshake.upgraded(
        isTrusted ? forwarded(headers) : handshake.address(),
        isTrusted && "https".equalsIgnoreCase(headers.get("X-Forwarded-Proto")),
        Forwarding.looksProxied(
            request.protocolVersion().equals(HttpVersion.HTTP_1_1),
            headers.names(),
            headers.get(HttpHeaderNames.HOST)),
        foreignOrigin);
    pipeline.remove(this);
    // passes any bytes after the request on to WebSocketFrames
    pipeline.remove(HttpServerCodec.class);
  }

  private static String acceptance(String key) {
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-1")
              .digest((key.trim() + GUID).getBytes(StandardCharsets.US_ASCII));
      return Base64.getEncoder().encodeToString(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JDK has SHA-1", e);
    }
  }

  private SocketAddress forwarded(HttpHeaders headers) {
    InetAddress client =
        Forwarding.client(
            headers::getAll, hop -> handshake.isTrustedProxy(new InetSocketAddress(hop, 0)));
    return client == null ? handshake.address() : new InetSocketAddress(client, 0);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    handshake.fail(Refusal.HTTP, cause);
  }
}

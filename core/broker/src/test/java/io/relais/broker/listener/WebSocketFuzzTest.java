package io.relais.broker.listener;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.relais.broker.settings.Transport;
import io.relais.protocol.FuzzInputs;
import io.relais.protocol.FuzzTarget;
import java.io.IOException;
import java.util.List;

/// Each input is the whole byte stream that a client sends to a WebSocket listener. A leading `F`
/// stands for a valid upgrade request, so that the fuzzer concentrates on the frames.
class WebSocketFuzzTest implements FuzzTarget {
  private static final String REQUEST =
      """
      GET /mqtt?a=b HTTP/1.1\r
      Host: localhost:8083\r
      Upgrade: websocket\r
      Connection: keep-alive, Upgrade\r
      Sec-WebSocket-Version: 13\r
      Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r
      Sec-WebSocket-Protocol: chat, mqtt\r
      """;

  private final FuzzListener listener;

  WebSocketFuzzTest() throws IOException {
    listener =
        new FuzzListener(
            Trial.Options.of(Transport.WEBSOCKET)
                .withProxies(false, "127.0.0.1", "10.0.0.0/8")
                .withOrigins("https://app.example.com", "http://*:18083"));
  }

  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        REQUEST + "\r\n" + frame(0x82, 20),
        REQUEST + "Origin: https://app.example.com\r\nContent-Length: 0\r\n\r\n",
        REQUEST + "Origin: http://[::1]:18083\r\nX-Forwarded-Proto: https\r\n\r\n",
        REQUEST + "Origin: http://other.example.com:18083\r\n\r\n",
        REQUEST + "X-Forwarded-For: 192.0.2.1, [2001:db8::1%1], ::ffff:10.0.0.1, 10.0.0.2\r\n\r\n",
        REQUEST + "X-Forwarded-For: <<1000*10.0.0.1,>>\r\n\r\n",
        REQUEST + "Transfer-Encoding: chunked\r\n\r\n1\r\na\r\n0\r\n\r\n",
        REQUEST + "<<5000*A: b\r\n>>\r\n",
        "F" + frame(0x02, 3) + frame(0x89, 5) + frame(0x00, 0) + frame(0x80, 130) + frame(0x8A, 0),
        "F\u0082\u00FF\u007F\u00FF\u00FF\u00FF\u00FF\u00FF\u00FF\u00FFmaskpayload",
        "F\u0088\u0082\0\0\0\0\u0003\u00E8" + frame(0x82, 1),
        "F" + frame(0x81, 1),
        "F<<2000*" + frame(0x89, 0) + ">>");
  }

  private static String frame(int first, int payloadBytes) {
    return new String(WebSocketListenerTest.frame(first, new byte[payloadBytes]), ISO_8859_1);
  }

  @Override
  public void parse(byte[] input) throws Exception {
    String text = new String(input, ISO_8859_1);
    String sent = text.startsWith("F") ? REQUEST + "\r\n" + text.substring(1) : text;
    FuzzInputs.inPieces(
        sent.getBytes(ISO_8859_1),
        pieces -> {
          FuzzListener.Outcome outcome = listener.connect(pieces);
          // Report all failed upgrades alike. If a request has several errors, which one is
          // detected first depends on how the input is split.
          return outcome.client().isEmpty() ? "no upgrade" : outcome.toString();
        });
  }
}

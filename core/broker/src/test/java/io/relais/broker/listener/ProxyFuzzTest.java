package io.relais.broker.listener;

import io.relais.broker.settings.Transport;
import io.relais.protocol.FuzzInputs;
import io.relais.protocol.FuzzTarget;
import java.io.IOException;
import java.util.List;

/// Each input is the whole byte stream that a trusted proxy sends to a listener with
/// `proxy-protocol`.
class ProxyFuzzTest implements FuzzTarget {
  private static final String SIGNATURE = "\r\n\r\n\0\r\nQUIT\n";
  private static final String TCP4 = "\u00C0\0\2\1\12\0\0\1\u00C3P\7[";
  private static final String TLS = "\1\0\0\0\0";

  private final FuzzListener listener;

  ProxyFuzzTest() throws IOException {
    listener = new FuzzListener(Trial.Options.of(Transport.TCP).withProxies(true, "127.0.0.1"));
  }

  @Override
  public List<byte[]> seeds() {
    String nested = "";
    for (int i = 0; i < 400; i++) {
      nested = sized(0x20, TLS + nested);
    }
    return FuzzTarget.texts(
        "PROXY TCP4 192.0.2.1 10.0.0.1 50000 1883\r\nmqtt",
        "PROXY TCP6 2001:db8::1 ::ffff:10.0.0.1 65535 0\r\nmqtt",
        "PROXY UNKNOWN\r\nmqtt",
        "PROXY <<1000*a>>\r\nmqtt",
        SIGNATURE + " " + sized(0x00, "") + "mqtt",
        version2(0x11, TCP4),
        version2(0x12, TCP4),
        version2(0x21, "\1".repeat(36)),
        version2(0x31, "/a" + "\0".repeat(106) + "/b" + "\0".repeat(106)),
        version2(0x11, TCP4 + sized(0x02, "host") + sized(0x20, TLS + sized(0x21, "TLSv1.3"))),
        version2(0x11, TCP4 + nested),
        SIGNATURE + "!\21\u00FF\u00FF" + TCP4 + "<<21841*\4\0\0>>mqtt");
  }

  private static String version2(int protocol, String content) {
    return SIGNATURE + "!" + sized(protocol, content) + "mqtt";
  }

  private static String sized(int type, String content) {
    return ""
        + (char) type
        + (char) (content.length() >> 8)
        + (char) (content.length() & 0xFF)
        + content;
  }

  @Override
  public void parse(byte[] input) throws Exception {
    FuzzInputs.inPieces(input, pieces -> listener.connect(pieces).toString());
  }
}

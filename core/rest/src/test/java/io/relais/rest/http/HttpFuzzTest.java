package io.relais.rest.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.relais.protocol.FuzzInputs;
import io.relais.protocol.FuzzTarget;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.Socket;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;

/// Fuzzes the HTTP server. Each input is everything that a client sends on one connection.
class HttpFuzzTest implements FuzzTarget {
  private static final String GET = "GET /api/v1/clients?limit=5&a=%20b HTTP/1.1\r\nHost: h\r\n";
  private static final String POST = "POST /api/v1/publish HTTP/1.1\r\nHost: h:18083\r\n";
  private static final String CHUNKED = POST + "Transfer-Encoding: chunked\r\n\r\n";

  @Override
  public List<byte[]> seeds() {
    return FuzzTarget.texts(
        GET + "Accept: */*\r\nAccept: a\r\n\r\n" + GET + "Connection: close\r\n\r\n",
        "HEAD http://[::1]:80/a#b HTTP/1.0\n\n",
        POST + "Expect: 100-continue\r\nContent-Length: 2\r\n\r\n{}" + GET + "\r\n",
        POST + "Content-Length: 999999999999999999\r\n\r\n{}",
        POST + "Content-Length: 5000\r\n\r\n<<5000*b>>" + GET + "\r\n",
        CHUNKED + "2;a=b\r\nab\r\nA\r\n0123456789\r\n0\r\nTrailer: t\r\n\r\n" + GET + "\r\n",
        CHUNKED + "fffffffffffffff\r\nab",
        CHUNKED + "<<2000*1\r\na\r\n>>0\r\n<<101*T: t\r\n>>\r\n",
        GET + "<<101*A: b\r\n>>\r\n",
        GET + "Cookie: <<9000*c>>\r\n\r\n<<100*GET / HTTP/1.1\nHost:\n\n>>",
        "GET /<<270000*a>>");
  }

  @Override
  public void parse(byte[] input) throws Exception {
    FuzzInputs.inPieces(input, HttpFuzzTest::outcome);
  }

  private static String outcome(List<byte[]> pieces) throws IOException {
    var requests = new StringBuilder();
    var client = new Client(pieces);
    try (var server =
        new WebServer(null, new Refusals(), exchange -> respond(exchange, requests))) {
      new HttpConnection(server, client, new ConnectionSlots(1, 1), "client").serveAll();
    }
    return requests + client.responses.toString(ISO_8859_1).replaceAll("Date: .*", "");
  }

  private static void respond(Exchange exchange, StringBuilder requests) throws IOException {
    requests.append(exchange.getRequestMethod()).append(' ').append(exchange.getRequestURI());
    requests.append(new TreeMap<>(exchange.getRequestHeaders()));
    try {
      requests.append(new String(exchange.getRequestBody().readAllBytes(), ISO_8859_1));
    } catch (IOException refused) {
      requests.append(refused.getMessage());
    }
    requests.append('\n');
    exchange.sendResponseHeaders(204, -1);
  }

  /// A fake socket that is not connected. Each read returns at most one piece of the input.
  private static final class Client extends Socket {
    final ByteArrayOutputStream responses = new ByteArrayOutputStream();
    private final InputStream sent;

    Client(List<byte[]> pieces) {
      sent =
          new SequenceInputStream(
              Collections.enumeration(pieces.stream().map(ByteArrayInputStream::new).toList()));
    }

    @Override
    public InputStream getInputStream() {
      return sent;
    }

    @Override
    public OutputStream getOutputStream() {
      return responses;
    }

    @Override
    public void shutdownOutput() {}
  }
}

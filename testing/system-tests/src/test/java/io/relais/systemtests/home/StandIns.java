package io.relais.systemtests.home;

import static io.relais.systemtests.api.Api.json;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.api.Json;
import io.relais.runtime.CertificateAuthority;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/// Local fakes of ntfy, Telegram, a Slack webhook and a mail server. No test contacts the real
/// services.
public final class StandIns implements AutoCloseable {
  /// The received messages, each prefixed with the name of its service.
  public final List<String> messages = new CopyOnWriteArrayList<>();

  volatile boolean isDown;
  private volatile @Nullable SSLContext mailTls;
  private final FakeHttpServer web = new FakeHttpServer().on("/", this::respond);
  private final ServerSocket mail;

  public StandIns() {
    try {
      mail = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    Thread.ofVirtual().start(this::acceptMail);
  }

  public String url() {
    return web.url();
  }

  String mailUrl() {
    return "smtp://127.0.0.1:" + mail.getLocalPort();
  }

  private Response respond(Request request) {
    String body = request.body();
    String path = request.path();
    if (isDown) {
      return reply(429, "{'code': 42901, 'http': 429, 'error': 'limit reached'}");
    } else if (path.startsWith("/bot") && body.contains("\"-7\"")) {
      return reply(
          400,
          "{'ok': false, 'error_code': 400, 'parameters': {'migrate_to_chat_id': -1001234567890}}");
    } else if (path.equals("/bot1:right-token/sendMessage")
        && Json.MAPPER.readTree(body).has("chat_id")) {
      messages.add("telegram " + Json.MAPPER.readTree(body).get("text").asString());
      return reply(200, "{'ok': true}");
    } else if (path.startsWith("/bot")) {
      return reply(401, "{'ok': false, 'error_code': 401, 'description': 'Unauthorized'}");
    } else if (path.equals("/services/right-token")) {
      messages.add("slack " + Json.MAPPER.readTree(body).get("text").asString());
      return reply(200, "ok");
    } else if (path.startsWith("/services/")) {
      return reply(404, "no_service");
    } else if (path.equals("/private")
        && !request.header("Authorization").equals("Bearer right-token")) {
      return reply(403, "{'code': 40301, 'http': 403, 'error': 'forbidden'}");
    } else {
      messages.add("ntfy " + body);
      return reply(200, "{'event': 'message', 'topic': '%s'}".formatted(path.split("/", -1)[1]));
    }
  }

  private static Response reply(int status, String body) {
    return new Response(status, json(body));
  }

  private void acceptMail() {
    while (!mail.isClosed()) {
      try (Socket client = mail.accept()) {
        client.getOutputStream().write("220 ready\r\n".getBytes(UTF_8));
        converse(client);
      } catch (IOException e) {
        System.out.println("The mail stand-in has lost a socket: " + e);
      }
    }
  }

  private void converse(Socket client) throws IOException {
    SSLContext tls = mailTls;
    var in = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
    var out = new PrintWriter(client.getOutputStream(), true, UTF_8);
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.equals("STARTTLS") && tls != null) {
        out.printf("220 go on\r\n");
        converse(tls.getSocketFactory().createSocket(client, null, true));
        return;
      }
      out.printf(
          "%s\r\n",
          switch (line.substring(0, 4)) {
            case "EHLO" ->
                "250-hello\r\n250 "
                    + (tls == null || client instanceof SSLSocket ? "AUTH PLAIN" : "STARTTLS");
            case "MAIL" ->
                tls == null || client instanceof SSLSocket ? "250 ok" : "530 use STARTTLS";
            case "AUTH" ->
                new String(Base64.getDecoder().decode(line.substring(11)), UTF_8)
                        .endsWith("\0ann\0right-token")
                    ? "235 ok"
                    : "535 not accepted";
            case "DATA" -> {
              out.printf("354 go on\r\n");
              String body =
                  in.lines()
                      .takeWhile(dataLine -> !dataLine.equals("."))
                      .dropWhile(dataLine -> !dataLine.isEmpty())
                      .collect(Collectors.joining());
              messages.add(
                  "email " + URLDecoder.decode(body.replace('=', '%'), UTF_8)); // quoted-printable
              yield "250 queued";
            }
            case "RCPT" -> line.contains("gone@") ? "550 no such user" : "250 ok";
            case "QUIT" -> "221 bye";
            default -> "250 ok";
          });
    }
  }

  /// Makes the mail server require STARTTLS, with an untrusted certificate for a different host
  /// name.
  void requireStartTls() {
    var ca = new CertificateAuthority("Untrusted");
    mailTls = ca.sslContext(ca.issue(new X500Principal("CN=other")));
  }

  @Override
  public void close() throws IOException {
    web.close();
    mail.close();
  }
}

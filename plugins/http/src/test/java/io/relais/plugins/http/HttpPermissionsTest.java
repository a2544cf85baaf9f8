package io.relais.plugins.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.relais.broker.access.Client;
import io.relais.connectors.permissions.Permissions;
import io.relais.connectors.permissions.TopicQuestion;
import io.relais.plugins.http.HttpPermissionsSettings.Format;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpPermissionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "EMQX|200|{\"result\":\"allow\"}|ALLOW",
        "EMQX|200|{\"result\":\"deny\"}|DENY",
        "EMQX|200|{\"result\":\"ignore\"}|IGNORE",
        "EMQX|204|''|ALLOW",
        "EMQX|403|''|DENY",
        "EMQX|401|{\"result\": \"deny\"}|DENY",
        "GO_AUTH_STATUS|201|''|ALLOW",
        "GO_AUTH_STATUS|400|''|DENY",
        "GO_AUTH_JSON|200|{\"Ok\":true}|ALLOW",
        "GO_AUTH_JSON|200|{\"ok\":false}|DENY",
        "GO_AUTH_TEXT|200|ok|ALLOW",
        "GO_AUTH_TEXT|200|not ok|DENY"
      })
  void answers(Format format, int status, String body, Permissions.Decision expected)
      throws IOException {
    assertThat(HttpPermissions.read(format, status, body)).isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "EMQX|200|<html>",
        "EMQX|200|''",
        "EMQX|200|{\"result\":{}}",
        "EMQX|200|{\"result\":\"deny\",\"result\":\"allow\"}",
        "EMQX|404|''",
        "EMQX|500|{\"result\":\"allow\"}",
        "GO_AUTH_STATUS|302|''",
        "GO_AUTH_STATUS|429|''",
        "GO_AUTH_JSON|200|[]"
      })
  void no_decisions(Format format, int status, String body) {
    assertThatThrownBy(() -> HttpPermissions.read(format, status, body))
        .isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "EMQX|JSON|{\"username\":\"a&b\",\"clientid\":\"${topic}\",\"peerhost\":\"0.0.0.0\",\"cert_common_name\":\"\",\"mountpoint\":\"\",\"topic\":\"#\",\"action\":\"subscribe\",\"qos\":\"1\",\"retain\":\"false\"}",
        "GO_AUTH_STATUS|JSON|\"topic\":\"#\",\"acc\":4}",
        "GO_AUTH_STATUS|FORM|&topic=%23&acc=1",
        "EMQX|QUERY|GET /acl?username=a%26b&"
      })
  void requests(Format format, HttpPermissionsSettings.Encoding encoding, String expected)
      throws IOException {
    List<String> asked = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
            0,
            "/acl",
            exchange -> {
              asked.add(
                  exchange.getRequestMethod()
                      + " "
                      + exchange.getRequestURI()
                      + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
              exchange.sendResponseHeaders(204, -1);
            });
    server.start();
    try (var source =
        new HttpPermissionsSettings(
                "http://127.0.0.1:" + server.getAddress().getPort() + "/acl",
                format,
                encoding,
                List.of(),
                List.of(),
                null,
                false,
                Duration.ofSeconds(30))
            .open()) {
      Client client =
          Client.unknown("${topic}", new InetSocketAddress("0.0.0.0", 0)).withUsername("a&b");
      assertThat(source.fetch(new TopicQuestion(client, false, "#", 1, false)))
          .isEqualTo(Permissions.Decision.ALLOW);
      assertThat(asked).anyMatch(one -> one.contains(expected));
      assertThat(source.dependsOn()).contains("username", "clientid", "topic", "action");
    } finally {
      server.stop(0);
    }
  }
}

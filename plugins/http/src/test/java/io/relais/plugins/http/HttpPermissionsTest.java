package io.relais.plugins.http;

import static io.relais.plugins.http.HttpPermissionsSettings.Encoding.JSON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.broker.access.Client;
import io.relais.connectors.permissions.PermissionSource;
import io.relais.connectors.permissions.Permissions;
import io.relais.connectors.permissions.TopicQuestion;
import io.relais.plugins.http.HttpPermissionsSettings.Format;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpPermissionsTest {
  private final List<String> received = new CopyOnWriteArrayList<>();
  private volatile String form = "";
  @AutoClose private final FakeHttpServer server = new FakeHttpServer().on("/acl", this::respond);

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
  void responses_without_a_decision_are_errors(Format format, int status, String body) {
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
    try (var source = open("/acl", format, encoding)) {
      Client client =
          Client.unknown("${topic}", new InetSocketAddress("0.0.0.0", 0)).withUsername("a&b");

      assertThat(source.fetch(new TopicQuestion(client, false, "#", 1, false)))
          .isEqualTo(Permissions.Decision.ALLOW);
      assertThat(received).anyMatch(request -> request.contains(expected));
      assertThat(source.dependsOn()).contains("username", "clientid", "topic", "action");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "ann, ALLOW, POST /acl/ann?access=2&port=7{",
    "a b/c?d, ALLOW, POST /acl/a%20b%2Fc%3Fd?",
    ".., DENY, ''",
    "a/../admin, DENY, ''"
  })
  void a_value_in_the_url_cannot_change_its_structure(
      String username, Permissions.Decision expected, String request) throws IOException {
    try (var source =
        open("/acl/${username}?access=${access}&port=${peerport}", Format.EMQX, JSON)) {

      assertThat(source.fetch(publishAs(username))).isEqualTo(expected);
      assertThat(String.join("", received)).startsWith(request);
      assertThat(received.isEmpty()).isEqualTo(request.isEmpty());
      assertThat(source.dependsOn()).contains("peerport");
    }
  }

  @Test
  void a_placeholder_cannot_choose_the_host() {
    assertThatThrownBy(() -> open("${username}/acl", Format.EMQX, JSON))
        .hasMessageContaining("placeholder in its host or port");
  }

  @Test
  void a_response_can_be_a_form() throws IOException {
    form = "is_superuser=false&result=ignore";
    try (var source = open("/acl", Format.EMQX, JSON)) {

      assertThat(source.fetch(publishAs("ann"))).isEqualTo(Permissions.Decision.IGNORE);
    }
  }

  private static TopicQuestion publishAs(String username) {
    Client client = Client.unknown("c", new InetSocketAddress(7)).withUsername(username);
    return new TopicQuestion(client, true, "t", 1, false);
  }

  private PermissionSource open(
      String path, Format format, HttpPermissionsSettings.Encoding encoding) throws IOException {
    return new HttpPermissionsSettings(
            server.url() + path,
            format,
            encoding,
            List.of(),
            List.of(),
            null,
            false,
            Duration.ofSeconds(30))
        .open();
  }

  private Response respond(Request request) {
    received.add(request.method() + " " + request.uri() + request.body());
    return new Response(
        form.isEmpty() ? 204 : 200,
        form,
        Map.of("Content-Type", "application/x-www-form-urlencoded"));
  }
}

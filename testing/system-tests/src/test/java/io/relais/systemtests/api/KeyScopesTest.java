package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.api.Api.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.ApiClient;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests API keys that are limited by scopes, and event streams that end when their key or token
/// becomes invalid.
class KeyScopesTest {
  private static final String KEYS = "/api/v1/keys";

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);
  private final Clients clients = relais.clients();

  private Api.Answer key(String role, String scopes) {
    return api.post(
        KEYS, json("{'name': 'k', 'role': '%s', 'scopes': %s}".formatted(role, scopes)));
  }

  @Test
  void a_scoped_key_may_do_only_what_its_scopes_and_its_role_allow() {
    Api.Answer created = key("operator", "['publish:write', 'clients:read']").is(201);
    Api keyClient = api.as(created.text("key"));

    keyClient.get("/api/v1/clients").is(200);
    keyClient.get("/api/v1/clients/nobody").is(404);
    keyClient.post("/api/v1/publish", json("{'topic': 'a'}")).is(200);
    Api.Answer refused = keyClient.get("/api/v1/retained").is(403);
    assertThat(refused.text("detail"))
        .contains("needs the scope retained:read")
        .contains("key k has clients:read, publish:write");
    assertThat(keyClient.delete("/api/v1/clients/nobody").is(403).text("detail"))
        .contains("clients:write");
    assertThat(keyClient.post("/api/v1/explain/connect", "{}").is(403).text("detail"))
        .contains("explain:read");
    keyClient.get("/api/v1/audit").is(403);
    keyClient.get("/api/v1/nowhere").is(404);
    assertThat(api.get(KEYS).get("items").get(0).get("scopes")).hasSize(2);
  }

  @Test
  void a_key_without_scopes_is_limited_only_by_its_role() {
    Api.Answer created = api.post(KEYS, json("{'name': 'k', 'role': 'viewer'}")).is(201);

    assertThat(created.get("scopes").isNull()).isTrue();
    api.as(created.text("key")).get("/api/v1/retained").is(200);
  }

  @Test
  void a_scoped_key_cannot_create_a_key_with_more_permissions() {
    Api keyClient =
        api.as(key("administrator", "['keys:write', 'users:read']").is(201).text("key"));

    keyClient.post(KEYS, json("{'name': 'x', 'role': 'viewer'}")).isWrongAt("scopes");
    keyClient
        .post(KEYS, json("{'name': 'x', 'role': 'administrator', 'scopes': ['users:write']}"))
        .isWrongAt("scopes[0]");
    keyClient
        .post(KEYS, json("{'name': 'x', 'role': 'operator', 'scopes': ['users:read']}"))
        .is(201);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "viewer|[]|scopes",
        "viewer|['clients:look']|scopes[0]",
        "viewer|['clients:read', null]|scopes[1]",
        "viewer|['publish:write']|scopes[0]",
        "operator|['keys:read']|scopes[0]",
      })
  void invalid_scopes_are_rejected_and_the_error_names_the_field(
      String role, String scopes, String field) {
    key(role, scopes).isWrongAt(field);
  }

  @Test
  void the_openapi_document_has_the_scope_of_each_endpoint() {
    Api.Answer document = api.get("/api/v1/openapi.json");

    assertThat(
            document
                .content()
                .at("/paths/~1api~1v1~1clients~1{clientId}/delete/security/0/bearer/0")
                .stringValue())
        .isEqualTo("clients:write");
    assertThat(document.content().at("/paths/~1api~1v1~1users~1import/post").toString())
        .contains("text/csv")
        .contains("users:write");
  }

  // ---- streams

  private BlockingQueue<String> listen(String token) {
    return listen(token, "/api/v1/subscribe?filter=a");
  }

  private BlockingQueue<String> listen(String token, String path) {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    Thread.ofVirtual()
        .start(
            () -> {
              try (var client =
                  new ApiClient(URI.create("http://127.0.0.1:" + relais.api().getPort()))) {
                client.withToken(token).listen(path, (kind, data) -> events.add(kind));
                events.add("closed");
              } catch (IOException e) {
                events.add(e.toString());
              }
            });
    return events;
  }

  private static List<String> untilClosed(BlockingQueue<String> events)
      throws InterruptedException {
    List<String> seen = new ArrayList<>();
    do {
      seen.add(next(events));
    } while (!seen.getLast().equals("closed") && seen.size() < 100);
    return seen;
  }

  private static String next(BlockingQueue<String> events) throws InterruptedException {
    return Objects.requireNonNull(events.poll(20, TimeUnit.SECONDS), "nothing within 20 s");
  }

  @Test
  void a_stream_ends_when_its_key_is_removed() throws InterruptedException {
    Api.Answer created = key("operator", "['subscribe:read']").is(201);
    api.post("/api/v1/publish", json("{'topic': 'a', 'retain': true, 'payload': 'x'}")).is(200);
    BlockingQueue<String> events = listen(created.text("key"));
    assertThat(next(events)).isEqualTo("message");

    api.delete(KEYS + "/" + created.text("id")).is(204);

    assertThat(List.of(next(events), next(events))).containsExactly("end", "closed");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/api/v1/clients/c/timeline/live", "/api/v1/metrics/live"})
  void other_streams_end_with_a_removed_key_an_ended_session_and_an_expired_key(String path)
      throws Exception {
    Api.Answer removed = key("operator", "['clients:read', 'metrics:read']").is(201);
    String session =
        api.post("/api/v1/session", Api.signIn("admin", Api.PASSWORD)).is(200).text("token");
    Instant soon = Instant.now().plusSeconds(3);
    String expiring =
        api.post(KEYS, json("{'name': 'e', 'role': 'operator', 'expiresAt': '" + soon + "'}"))
            .is(201)
            .text("key");
    BlockingQueue<String> removedKeyEvents = listen(removed.text("key"), path);
    BlockingQueue<String> sessionEvents = listen(session, path);
    BlockingQueue<String> expiringKeyEvents = listen(expiring, path);
    MqttSocket client = clients.open(MQTT_5);
    client.connect("c");
    Awaitility.await()
        .pollInterval(Duration.ofMillis(50))
        .until(
            () -> {
              client.sendPing();
              return Stream.of(removedKeyEvents, sessionEvents, expiringKeyEvents)
                  .noneMatch(Queue::isEmpty);
            });

    api.delete(KEYS + "/" + removed.text("id")).is(204);
    api.as(session).delete("/api/v1/session").is(204);

    for (BlockingQueue<String> events :
        List.of(removedKeyEvents, sessionEvents, expiringKeyEvents)) {
      assertThat(untilClosed(events)).endsWith("end", "closed");
    }
  }

  @Test
  void a_stream_ends_when_its_session_ends_or_its_account_loses_permission()
      throws InterruptedException {
    api.post(
            "/api/v1/accounts",
            json("{'username': 'op', 'role': 'operator', 'password': 'a password'}"))
        .is(201);
    String first =
        api.post("/api/v1/session", Api.signIn("op", "a password")).is(200).text("token");
    String second =
        api.post("/api/v1/session", Api.signIn("op", "a password")).is(200).text("token");
    api.post("/api/v1/publish", json("{'topic': 'a', 'retain': true, 'payload': 'x'}")).is(200);
    BlockingQueue<String> firstEvents = listen(first);
    BlockingQueue<String> secondEvents = listen(second);
    assertThat(List.of(next(firstEvents), next(secondEvents)))
        .containsExactly("message", "message");

    api.as(first).delete("/api/v1/session").is(204);
    assertThat(next(firstEvents)).isEqualTo("end");
    assertThat(secondEvents).isEmpty();
    api.put("/api/v1/accounts/op", json("{'role': 'viewer'}")).is(204);

    assertThat(next(secondEvents)).isEqualTo("end");
  }
}

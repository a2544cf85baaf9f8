package io.relais.systemtests.api;

import static io.relais.systemtests.api.Api.PASSWORD;
import static io.relais.systemtests.api.Api.json;
import static io.relais.systemtests.api.Api.signIn;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.relais.api.Role;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.RelaisProcess;
import io.relais.testkit.ServerProcess;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests who can sign in, how signing in works, and what a token grants.
class SignInTest {
  private static final String SESSION = "/api/v1/session";
  private static final String FIRST = "/api/v1/session/first";
  private static final String LIVE = "/api/v1/metrics/live";
  private static final String PASSWORD_PATH = "/api/v1/session/password";
  private static final String STAY_SIGNED_IN =
      json("{'username': 'admin', 'password': '" + PASSWORD + "', 'staySignedIn': true}");

  @Test
  void a_fresh_node_lets_admin_in_only_to_set_a_password() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = new Api(relais.api())) {
      Api.Answer first = api.post(SESSION, signIn("admin", "public")).is(200);
      assertThat(first.get("passwordChangeRequired").booleanValue()).isTrue();
      assertThat(first.text("role")).isEqualTo("administrator");
      Api signedIn = api.as(first.text("token"));

      Api.Answer refused = signedIn.get("/api/v1/clients").is(403);
      assertThat(refused.text("type")).endsWith("password-change-required");
      signedIn.put(PASSWORD_PATH, json("{'current': 'public', 'new': 'short'}")).isWrongAt("new");
      signedIn.put(PASSWORD_PATH, json("{'current': 'public', 'new': 'public'}")).isWrongAt("new");
      signedIn
          .put(PASSWORD_PATH, json("{'current': 'wrong', 'new': 'long enough'}"))
          .isWrongAt("current");
      signedIn.put(PASSWORD_PATH, json("{'current': 'public', 'new': '" + PASSWORD + "'}")).is(204);

      signedIn.get("/api/v1/clients").is(200);
      api.post(SESSION, signIn("admin", "public")).is(401);
      Api.Answer later = api.post(SESSION, signIn("admin", PASSWORD)).is(200);
      assertThat(later.get("passwordChangeRequired").booleanValue()).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Host: broker.example.com",
        "Host: 127.0.0.1.example.com",
        "Host: 127.0.0.1\r\nX-Forwarded-For: 10.0.0.1",
        "Host: localhost\r\nForwarded: for=10.0.0.1",
        "Host: localhost\r\nVia: 1.1 proxy",
        "Host: localhost\r\nX-Real-IP: 10.0.0.1",
        "Host: localhost\r\nX-Forwarded-Ssl: on",
        "Host: localhost\r\nOrigin: http://evil.example.com",
        "Host: localhost\r\nOrigin: null",
      })
  void the_default_password_is_refused_for_proxied_and_cross_site_requests(String headers)
      throws IOException {
    try (EmbeddedRelais relais = EmbeddedRelais.start()) {
      assertThat(raw(relais, headers)).startsWith("HTTP/1.1 401");
      assertThat(raw(relais, "Host: localhost")).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void the_api_reports_whether_the_default_password_works_for_the_caller() throws IOException {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = new Api(relais.api())) {
      assertThat(api.get(FIRST).is(200).get("known").booleanValue()).isTrue();
      assertThat(api.send("GET", FIRST, null, "Via", "1.1 proxy").get("known").booleanValue())
          .isFalse();
      String nginx = "GET /api/v1/session/first HTTP/1.0\r\nHost: 127.0.0.1:18083\r\n\r\n";
      assertThat(send(relais, nginx)).startsWith("HTTP/1.1 200").contains("\"known\":false");

      Api.ready(relais).close();
      assertThat(api.get(FIRST).get("known").booleanValue()).isFalse();
    }
  }

  @Test
  void cross_site_sign_ins_are_refused_and_programs_may_use_any_content_type() throws IOException {
    try (EmbeddedRelais relais = EmbeddedRelais.start("admin.password=given at start")) {
      String right = signIn("admin", "given at start");
      for (String page :
          List.of(
              "Origin: http://evil.example.com",
              "Origin: http://localhost:3000",
              "Sec-Fetch-Site: cross-site",
              "Sec-Fetch-Site: same-site")) {
        String headers = "Host: localhost\r\nContent-Type: text/plain\r\n" + page;
        assertThat(raw(relais, headers, right)).startsWith("HTTP/1.1 401");
      }
      for (String allowedHeaders :
          List.of(
              // the content type that `curl -d` sends
              "Content-Type: application/x-www-form-urlencoded",
              "Origin: http://localhost",
              "Origin: https://broker.example.com\r\nSec-Fetch-Site: same-origin")) {
        assertThat(raw(relais, "Host: localhost\r\n" + allowedHeaders, right))
            .startsWith("HTTP/1.1 200");
      }
      assertThat(raw(relais, "Host: localhost", signIn("n".repeat(8_192), "x")))
          .startsWith("HTTP/1.1 413");
      assertThat(raw(relais, "Host: localhost", signIn("n".repeat(2_000), "x")))
          .startsWith("HTTP/1.1 400");
    }
  }

  @Test
  void a_viewer_evicts_only_its_own_sessions_and_cannot_use_up_all_streams() throws Exception {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      Api.addAccount(relais, "bob", Role.VIEWER);
      List<Api> sessions = new ArrayList<>();
      for (int i = 0; i < 51; i++) {
        sessions.add(api.as(api.post(SESSION, signIn("bob", PASSWORD)).is(200).text("token")));
      }

      api.get("/api/v1/nodes").is(200);
      sessions.getFirst().get("/api/v1/nodes").is(401);
      sessions.get(1).get("/api/v1/nodes").is(200);

      List<Socket> streams = new ArrayList<>();
      try {
        for (int i = 0; i < 25; i++) {
          streams.add(stream(relais, sessions.getLast()));
        }
        sessions.getLast().get(LIVE).is(503);
        streams.add(stream(relais, api));
        assertThat(api.get("/metrics").body())
            .contains("relais_api_refused_total{reason=\"streams\"} 1.0");
      } finally {
        for (Socket socket : streams) {
          socket.close();
        }
        sessions.forEach(Api::close);
      }
    }
  }

  /// Opens an event stream and returns its socket once the stream has started.
  private static Socket stream(EmbeddedRelais relais, Api as) throws IOException {
    var socket = new Socket(relais.api().getAddress(), relais.api().getPort());
    socket.setSoTimeout(30_000);
    socket
        .getOutputStream()
        .write(
            "GET %s HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer %s\r\n\r\n"
                .formatted(LIVE, as.token())
                .getBytes(UTF_8));
    assertThat(new String(socket.getInputStream().readNBytes(12), UTF_8)).isEqualTo("HTTP/1.1 200");
    return socket;
  }

  private static String raw(EmbeddedRelais relais, String headers) throws IOException {
    return raw(relais, headers, signIn("admin", "public"));
  }

  private static String raw(EmbeddedRelais relais, String headers, String body) throws IOException {
    String request =
        "POST /api/v1/session HTTP/1.1\r\n%s\r\nContent-Length: %d\r\nConnection: close\r\n\r\n%s"
            .formatted(headers, body.length(), body);
    return send(relais, request);
  }

  private static String send(EmbeddedRelais relais, String request) throws IOException {
    try (Socket socket = new Socket(relais.api().getAddress(), relais.api().getPort())) {
      socket.setSoTimeout(30_000);
      socket.getOutputStream().write(request.getBytes(UTF_8));
      return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
  }

  @Test
  void guessing_is_throttled_per_account_and_address_even_for_the_right_password() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      api.post(
              "/api/v1/accounts",
              json("{'username': 'bob', 'role': 'viewer', 'password': 'bobs password'}"))
          .is(201);
      List<Integer> statuses = new ArrayList<>();
      // Each failed sign-in doubles the required wait, so an attempt soon comes too early and gets
      // 429.
      do {
        statuses.add(api.post(SESSION, signIn("admin", "wrong")).status());
      } while (!statuses.contains(429) && statuses.size() < 12);

      assertThat(statuses).startsWith(401, 401, 401, 401, 401).endsWith(429);
      Api.Answer throttled = api.post(SESSION, signIn("admin", PASSWORD)).is(429);
      assertThat(throttled.headers().firstValue("Retry-After")).isPresent();
      api.post(SESSION, signIn("bob", "bobs password")).is(200);
    }
  }

  @Test
  @Tag("faults")
  void many_concurrent_sign_ins_do_not_lock_out_others_at_the_same_address() throws IOException {
    List<Socket> strangers = new ArrayList<>();
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      for (int i = 0; i < 60; i++) {
        var socket = new Socket(relais.api().getAddress(), relais.api().getPort());
        strangers.add(socket);
        String body = signIn("stranger" + i, "wrong");
        socket
            .getOutputStream()
            .write(
                "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: %d\r\n\r\n%s"
                    .formatted(SESSION, body.length(), body)
                    .getBytes(UTF_8));
      }

      Api.Answer answer = api.post(SESSION, signIn("admin", PASSWORD));

      answer.is(200);
      for (Socket socket : strangers) {
        socket.setSoTimeout(180_000);
        assertThat(socket.getInputStream().readNBytes(12))
            .asString(UTF_8)
            .isEqualTo("HTTP/1.1 401");
      }
    } finally {
      for (Socket socket : strangers) {
        socket.close();
      }
    }
  }

  @Test
  void signing_out_revokes_the_token_and_a_password_change_revokes_all_other_tokens() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      String second = api.post(SESSION, signIn("admin", PASSWORD)).text("token");
      String third = api.post(SESSION, signIn("admin", PASSWORD)).text("token");
      api.as(second).delete(SESSION).is(204);

      api.as(second).get("/api/v1/nodes").is(401);
      api.put(PASSWORD_PATH, json("{'current': '" + PASSWORD + "', 'new': 'another password'}"))
          .is(204);
      api.as(third).get("/api/v1/nodes").is(401);
      api.get("/api/v1/nodes").is(200);
      api.as("x").get("/api/v1/nodes").is(401);
      api.as(null).get("/api/v1/nodes").is(401);
    }
  }

  @Test
  void a_session_that_stays_signed_in_lasts_30_days_and_can_be_revoked_from_another() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      Api.addAccount(relais, "ann", Role.VIEWER);
      Api ann = api.as(api.post(SESSION, signIn("ann", PASSWORD)).text("token"));
      Api phone = api.as(api.post(SESSION, STAY_SIGNED_IN).text("token"));
      assertThat(remainingLife(api)).isBetween(Duration.ofHours(23), Duration.ofHours(24));
      assertThat(remainingLife(phone)).isBetween(Duration.ofDays(29), Duration.ofDays(30));
      String key = api.post("/api/v1/keys", json("{'name': 'k', 'role': 'viewer'}")).text("key");
      api.as(key).delete(SESSION + "/others").is(403);

      api.delete(SESSION + "/others").is(204);

      phone.get(SESSION).is(401);
      api.get(SESSION).is(200);
      ann.get(SESSION).is(200);
    }
  }

  @Test
  void long_sessions_do_not_crowd_out_short_ones_and_survive_their_own_change_of_password() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      List<Api> phones = new ArrayList<>();
      for (int i = 0; i < 55; i++) {
        phones.add(api.as(api.post(SESSION, STAY_SIGNED_IN).text("token")));
      }
      api.get(SESSION).is(200);
      assertThat(phones).filteredOn(phone -> phone.get(SESSION).status() == 200).hasSize(20);

      phones
          .getLast()
          .put(PASSWORD_PATH, json("{'current': '" + PASSWORD + "', 'new': 'another password'}"))
          .is(204);

      assertThat(remainingLife(phones.getLast())).isGreaterThan(Duration.ofDays(29));
    }
  }

  private static Duration remainingLife(Api session) {
    Instant expiresAt = Instant.parse(session.get(SESSION).is(200).text("expiresAt"));
    return Duration.between(Instant.now(), expiresAt);
  }

  @Test
  void the_session_endpoint_identifies_the_owner_of_a_token_or_key() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = new Api(relais.api())) {
      Api.Answer in = api.post(SESSION, signIn("admin", "public")).is(200);
      Api first = api.as(in.text("token"));

      assertThat(first.get(SESSION).is(200).get("passwordChangeRequired").booleanValue()).isTrue();
      assertThat(first.get("/api/v1/sessions").is(403).text("type"))
          .endsWith("password-change-required");
      first.put(PASSWORD_PATH, json("{'current': 'public', 'new': '" + PASSWORD + "'}")).is(204);
      Api.Answer key =
          first
              .post(
                  "/api/v1/keys",
                  json(
                      "{'name': 'gateway', 'role': 'viewer', 'expiresAt': '2999-01-01T00:00:00Z'}"))
              .is(201);
      String permanentKey =
          first.post("/api/v1/keys", json("{'name': 'k', 'role': 'operator'}")).text("key");

      Api.Answer account = first.get(SESSION).is(200);
      assertThat(account.text("username")).isEqualTo("admin");
      assertThat(account.text("role")).isEqualTo("administrator");
      assertThat(account.get("passwordChangeRequired").booleanValue()).isFalse();
      assertThat(Instant.parse(account.text("expiresAt"))).isAfter(Instant.now());
      assertThat(account.content().has("token")).isFalse();
      Api.Answer program = api.as(key.text("key")).get(SESSION).is(200);
      assertThat(program.text("username")).isEqualTo("gateway");
      assertThat(program.text("role")).isEqualTo("viewer");
      assertThat(program.text("expiresAt")).isEqualTo("2999-01-01T00:00:00Z");
      assertThat(api.as(permanentKey).get(SESSION).is(200).get("expiresAt").isNull()).isTrue();
      api.get(SESSION).is(401);
      first.delete(SESSION).is(204);
      first.get(SESSION).is(401);
    }
  }

  @Test
  void an_unauthenticated_caller_gets_401_instead_of_404() {
    try (EmbeddedRelais relais = EmbeddedRelais.start();
        Api api = Api.ready(relais)) {
      api.as(null).get("/api/v1/nothing").is(401);
      api.get("/api/v1/nothing").is(404);
      assertThat(api.send("PATCH", "/api/v1/users/ann", "{}").is(405).headers().firstValue("Allow"))
          .contains("DELETE, GET, PUT");
    }
  }

  @Test
  void accounts_and_tokens_survive_a_restart_and_the_default_password_stays_invalid(
      @TempDir Path data) {
    String token;
    String[] onDisk = {"store=disk", "data=" + data};
    try (EmbeddedRelais relais = EmbeddedRelais.start(onDisk);
        Api api = Api.ready(relais)) {
      token = String.valueOf(api.token());
    }

    try (EmbeddedRelais relais = EmbeddedRelais.start(onDisk);
        Api api = new Api(relais.api())) {
      api.as(token).get("/api/v1/nodes").is(200);
      api.post(SESSION, signIn("admin", "public")).is(401);
      api.post(SESSION, signIn("admin", PASSWORD)).is(200);
    }
  }

  @Test
  void a_configured_password_replaces_the_default_password() {
    try (EmbeddedRelais relais = EmbeddedRelais.start("admin.password=given at start");
        Api api = new Api(relais.api())) {
      api.post(SESSION, signIn("admin", "public")).is(401);
      Api.Answer in = api.post(SESSION, signIn("admin", "given at start")).is(200);
      assertThat(in.get("passwordChangeRequired").booleanValue()).isFalse();
    }
  }

  @Test
  void a_publicly_bound_api_generates_a_password_file_that_only_its_owner_can_read(
      @TempDir Path data) throws IOException {
    try (EmbeddedRelais relais =
            EmbeddedRelais.start("store=disk", "data=" + data, "admin.bind=0.0.0.0:0");
        Api api = new Api(relais.api())) {
      Path file = data.resolve("admin-password");

      api.post(SESSION, signIn("admin", "public")).is(401);
      assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
          .isEqualTo("rw-------");
      api.post(SESSION, signIn("admin", Files.readString(file).strip())).is(200);
    }
  }

  @Test
  void the_error_for_an_address_in_use_suggests_another_port() {
    int port = ServerProcess.freePort();
    try (EmbeddedRelais relais = EmbeddedRelais.start("admin.bind=127.0.0.1:" + port)) {
      String taken = "127.0.0.1:" + relais.api().getPort();

      assertThatThrownBy(() -> EmbeddedRelais.start("admin.bind=" + taken).close())
          .hasMessageContaining("The API cannot listen on " + taken)
          .hasMessageContaining("--set admin.bind=127.0.0.1:" + (port + 1));
    }
  }

  @Test
  void the_first_password_notice_is_printed_at_any_log_level() throws InterruptedException {
    try (RelaisProcess relais = RelaisProcess.start("log.level=error", "admin.bind=0.0.0.0:0")) {
      String line = "The first password of the account 'admin' is ";
      for (int i = 0; i < 1_000 && !relais.output().contains(line); i++) {
        Thread.sleep(10);
      }

      assertThat(relais.output()).contains(line);
    }
  }
}

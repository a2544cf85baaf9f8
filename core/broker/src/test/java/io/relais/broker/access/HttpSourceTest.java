package io.relais.broker.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.access.Policy.Verdict;
import io.relais.protocol.ReasonCode;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HttpSourceTest {
  private final CountDownLatch release = new CountDownLatch(1);
  private volatile int status = 200;
  private volatile String responseBody = "";
  private volatile boolean slow;
  private final FakeHttpServer server = new FakeHttpServer().on("/login", _ -> respond());
  private final HttpSource source = source(Duration.ofSeconds(10));

  private Response respond() throws InterruptedException {
    if (slow) {
      release.await();
    }
    return new Response(status, responseBody);
  }

  private HttpSource source(Duration timeout) {
    return new HttpSource(URI.create(server.url() + "/login"), timeout, null, Map.of());
  }

  @AfterEach
  void stop() {
    release.countDown();
    source.close();
    server.close();
  }

  private Answer logIn(@Nullable String username, @Nullable String password) throws Exception {
    return Tokens.authenticateWith(source, username, password);
  }

  private static @Nullable ReasonCode reason(Answer answer) {
    return answer instanceof Answer.Refuse refuse ? refuse.reason() : null;
  }

  @Test
  void the_request_identifies_the_client_and_omits_a_missing_password() throws Exception {
    responseBody = "{\"result\":\"allow\"}";

    Answer with = logIn("ann", "se\"cret");
    Answer without = logIn("ann", null);
    Answer nobody = logIn(null, null);

    assertThat(with).isEqualTo(new Answer.Accept("ann"));
    assertThat(without).isEqualTo(new Answer.Accept("ann"));
    assertThat(nobody).isEqualTo(Answer.ABSTAIN);
    assertThat(server.requests())
        .map(Request::body)
        .containsExactly(
            "{\"clientId\":\"c\",\"username\":\"ann\",\"password\":\"se\\\"cret\","
                + "\"address\":\"127.0.0.1:1\",\"listener\":\"test\"}",
            "{\"clientId\":\"c\",\"username\":\"ann\","
                + "\"address\":\"127.0.0.1:1\",\"listener\":\"test\"}");
  }

  @Test
  void responses_can_allow_deny_or_abstain() throws Exception {
    responseBody = "{\"result\":\"allow\",\"username\":\"anna\"}";
    assertThat(logIn("ann", "x")).isEqualTo(new Answer.Accept("anna"));
    responseBody = "{\"result\":\"deny\"}";
    assertThat(reason(logIn("ann", "x"))).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    responseBody = "{\"result\":\"ignore\"}";
    assertThat(logIn("ann", "x")).isEqualTo(Answer.ABSTAIN);
    responseBody = "";
    status = 204;
    assertThat(logIn("ann", "x")).isEqualTo(new Answer.Accept("ann"));
  }

  @Test
  void the_acl_in_the_response_applies_to_the_client() throws Exception {
    responseBody = "{\"result\":\"allow\",\"acl\":{\"pub\":[\"a/%c\"]}}";

    Answer.Accept accept = (Answer.Accept) logIn("ann", "x");

    Client client = Tokens.client().with(accept.username(), accept.grant());
    Policy policy = new LivePolicy(Policy.OPEN).forClient(client);
    assertThat(policy.mayPublish(client, "a/c", 0, false, later -> {})).isEqualTo(Verdict.ALLOW);
    assertThat(policy.mayPublish(client, "a/d", 0, false, later -> {})).isEqualTo(Verdict.DENY);
    assertThat(policy.maySubscribe(client, "a/c", 0, later -> {})).isEqualTo(Verdict.DENY);
  }

  @Test
  void the_groups_in_the_response_are_assigned_to_the_client() throws Exception {
    responseBody = "{\"result\":\"allow\",\"groups\":[\"staff\",\"night\"]}";

    Answer.Accept accept = (Answer.Accept) logIn("ann", "x");

    Client client = Tokens.client().with(accept.username(), accept.grant());
    assertThat(client.groups()).containsExactlyInAnyOrder("staff", "night");
    assertThat(accept.grant().ofStoredUser()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "[]",
        "null",
        "yes",
        "{}",
        "{\"result\":true}",
        "{\"result\":\"ALLOW\"}",
        "{\"result\":\"deny\",\"result\":\"allow\"}",
        "{\"result\":\"allow\",\"username\":7}",
        "{\"result\":\"allow\",\"username\":\"\"}",
        "{\"result\":\"allow\",\"acl\":[\"a\"]}",
        "{\"result\":\"allow\",\"groups\":{\"a\":1}}"
      })
  void a_malformed_response_refuses_the_login(String unclear) throws Exception {
    responseBody = unclear;

    assertThat(reason(logIn("ann", "x"))).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
  }

  @ParameterizedTest
  @ValueSource(ints = {201, 302, 401, 500})
  void an_unexpected_status_refuses_the_login_regardless_of_the_body(int other) throws Exception {
    status = other;
    responseBody = "{\"result\":\"allow\"}";

    Answer answer = logIn("ann", "secret");

    assertThat(reason(answer)).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    assertThat(answer.toString()).contains("status " + other).doesNotContain("secret");
  }

  @Test
  void an_oversized_response_refuses_the_login() throws Exception {
    responseBody = "{\"result\":\"allow\"}" + " ".repeat(70_000);

    assertThat(reason(logIn("ann", "x"))).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
  }

  @Test
  void the_login_is_refused_if_the_service_is_slow_or_down() throws Exception {
    slow = true;
    try (HttpSource shortTimeoutSource = source(Duration.ofMillis(100))) {
      assertThat(Tokens.authenticateWith(shortTimeoutSource, "ann", "x").toString())
          .contains("SERVER_UNAVAILABLE")
          .contains("within 100 ms");
    }
    release.countDown();
    server.close();

    assertThat(reason(logIn("ann", "x"))).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
  }

  @Test
  void only_an_address_with_too_many_pending_requests_is_refused_as_busy() throws Exception {
    slow = true;
    responseBody = "{\"result\":\"allow\"}";
    int half = HttpSource.ASKED_MAX / 2;
    var answers = new ConcurrentLinkedQueue<Answer>();
    var all = new CountDownLatch(half + 1);
    Reply reply =
        answer -> {
          answers.add(answer);
          all.countDown();
        };
    for (int i = 0; i < half; i++) {
      source.authenticate(Tokens.client(), "u" + i, null, reply);
    }

    Answer tooMany = logIn("ann", "x");
    source.authenticate(Tokens.clientAt("192.0.2.7"), "ann", null, reply);
    release.countDown();

    assertThat(reason(tooMany)).isEqualTo(ReasonCode.SERVER_BUSY);
    assertThat(all.await(30, TimeUnit.SECONDS)).isTrue();
    assertThat(answers).allMatch(Answer.Accept.class::isInstance);
  }

  @Test
  void a_password_that_is_not_utf8_is_refused_without_a_request() throws Exception {
    var answers = new ConcurrentLinkedQueue<Answer>();

    source.authenticate(Tokens.client(), "ann", new byte[] {(byte) 0xFF}, answers::add);

    assertThat(reason(answers.remove())).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(server.requests()).isEmpty();
  }
}

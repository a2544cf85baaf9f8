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
  private final CountDownLatch over = new CountDownLatch(1);
  private volatile int status = 200;
  private volatile String said = "";
  private volatile boolean slow;
  private final FakeHttpServer server = new FakeHttpServer().on("/login", _ -> answer());
  private final HttpSource source = source(Duration.ofSeconds(10));

  private Response answer() throws InterruptedException {
    if (slow) {
      over.await();
    }
    return new Response(status, said);
  }

  private HttpSource source(Duration timeout) {
    return new HttpSource(URI.create(server.url() + "/login"), timeout, null, Map.of());
  }

  @AfterEach
  void stop() {
    over.countDown();
    source.close();
    server.close();
  }

  private Answer ask(@Nullable String username, @Nullable String password) throws Exception {
    return Tokens.ask(source, username, password);
  }

  private static @Nullable ReasonCode reason(Answer answer) {
    return answer instanceof Answer.Refuse refuse ? refuse.reason() : null;
  }

  @Test
  void the_service_is_told_who_asks_and_no_password_that_was_not_given() throws Exception {
    said = "{\"result\":\"allow\"}";

    Answer with = ask("ann", "se\"cret");
    Answer without = ask("ann", null);
    Answer nobody = ask(null, null);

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
  void its_answers_let_in_refuse_and_pass_on() throws Exception {
    said = "{\"result\":\"allow\",\"username\":\"anna\"}";
    assertThat(ask("ann", "x")).isEqualTo(new Answer.Accept("anna"));
    said = "{\"result\":\"deny\"}";
    assertThat(reason(ask("ann", "x"))).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    said = "{\"result\":\"ignore\"}";
    assertThat(ask("ann", "x")).isEqualTo(Answer.ABSTAIN);
    said = "";
    status = 204;
    assertThat(ask("ann", "x")).isEqualTo(new Answer.Accept("ann"));
  }

  @Test
  void what_it_says_a_client_may_do_holds_for_that_client() throws Exception {
    said = "{\"result\":\"allow\",\"acl\":{\"pub\":[\"a/%c\"]}}";

    Answer.Accept accept = (Answer.Accept) ask("ann", "x");

    Client client = Tokens.client().with(accept.username(), accept.grant());
    Policy policy = new LivePolicy(Policy.OPEN).forClient(client);
    assertThat(policy.mayPublish(client, "a/c", 0, false, later -> {})).isEqualTo(Verdict.ALLOW);
    assertThat(policy.mayPublish(client, "a/d", 0, false, later -> {})).isEqualTo(Verdict.DENY);
    assertThat(policy.maySubscribe(client, "a/c", 0, later -> {})).isEqualTo(Verdict.DENY);
  }

  @Test
  void the_groups_that_it_tells_are_those_of_the_client() throws Exception {
    said = "{\"result\":\"allow\",\"groups\":[\"staff\",\"night\"]}";

    Answer.Accept accept = (Answer.Accept) ask("ann", "x");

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
  void an_answer_that_is_not_clear_refuses(String unclear) throws Exception {
    said = unclear;

    assertThat(reason(ask("ann", "x"))).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
  }

  @ParameterizedTest
  @ValueSource(ints = {201, 302, 401, 500})
  void another_status_refuses_whatever_the_answer_says(int other) throws Exception {
    status = other;
    said = "{\"result\":\"allow\"}";

    Answer answer = ask("ann", "secret");

    assertThat(reason(answer)).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    assertThat(answer.toString()).contains("status " + other).doesNotContain("secret");
  }

  @Test
  void an_answer_that_is_too_large_refuses() throws Exception {
    said = "{\"result\":\"allow\"}" + " ".repeat(70_000);

    assertThat(reason(ask("ann", "x"))).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
  }

  @Test
  void a_service_that_is_slow_or_down_refuses() throws Exception {
    slow = true;
    try (HttpSource shortTimeoutSource = source(Duration.ofMillis(100))) {
      assertThat(Tokens.ask(shortTimeoutSource, "ann", "x").toString())
          .contains("SERVER_UNAVAILABLE")
          .contains("within 100 ms");
    }
    over.countDown();
    server.close();

    assertThat(reason(ask("ann", "x"))).isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
  }

  @Test
  void an_address_that_has_too_many_questions_is_refused_as_busy_and_others_are_not()
      throws Exception {
    slow = true;
    said = "{\"result\":\"allow\"}";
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

    Answer tooMany = ask("ann", "x");
    source.authenticate(Tokens.clientAt("192.0.2.7"), "ann", null, reply);
    over.countDown();

    assertThat(reason(tooMany)).isEqualTo(ReasonCode.SERVER_BUSY);
    assertThat(all.await(30, TimeUnit.SECONDS)).isTrue();
    assertThat(answers).allMatch(Answer.Accept.class::isInstance);
  }

  @Test
  void a_password_that_is_no_text_is_refused_without_asking() throws Exception {
    var answers = new ConcurrentLinkedQueue<Answer>();

    source.authenticate(Tokens.client(), "ann", new byte[] {(byte) 0xFF}, answers::add);

    assertThat(reason(answers.remove())).isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(server.requests()).isEmpty();
  }
}

package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.testkit.MqttSocket;
import io.relais.testkit.ServerProcess;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the HTTP sink and webhooks against a service that rejects requests.
class RefusalsTest {
  private static final Pattern NUMBER = Pattern.compile("\"(?:value|payload)\":\"?(-?\\d+)");
  private static final int NO_RESPONSE = 504;

  @AutoClose private final FakeHttpServer service = new FakeHttpServer().on("/", this::respond);
  private final String url = service.url();
  private final List<Integer> accepted = new CopyOnWriteArrayList<>();
  private volatile ToIntFunction<List<Integer>> status = _ -> 204;
  private final CountDownLatch hasEnded = new CountDownLatch(1);
  private String timeout = "30s";
  private EmbeddedRelais relais;
  private Api api;

  private Response respond(Request request) throws InterruptedException {
    List<Integer> numbers =
        NUMBER
            .matcher(request.body())
            .results()
            .map(match -> Integer.valueOf(match.group(1)))
            .toList();
    int statusCode = numbers.isEmpty() ? 204 : status.applyAsInt(numbers);
    if (statusCode == 204) {
      accepted.addAll(numbers);
    } else if (statusCode == NO_RESPONSE) {
      hasEnded.await();
    }
    return new Response(statusCode);
  }

  @AfterEach
  void stop() {
    hasEnded.countDown();
    relais.close();
  }

  private MqttSocket start(String list) {
    relais = EmbeddedRelais.start();
    api = Api.ready(relais);
    if (list.equals("sinks")) {
      Flows.change(
          api,
          "telemetry.sinks.s",
          "{'type': 'http', 'url': '%s', 'batch-points': 100, 'batch-time': '100ms', 'timeout': '%s'}"
              .formatted(url, timeout));
      Flows.change(api, "telemetry.rules.r", "{'filter': 'p/{device}', 'to': ['s']}");
    } else {
      configureWebhook(url);
    }
    return relais.clients().connected(MQTT_5);
  }

  private void configureWebhook(String to) {
    Flows.change(
        api,
        "webhooks",
        "[{'name': 's', 'url': '%s', 'events': ['message.published'], 'topics': ['p/#'], 'retry-wait': '50ms', 'timeout': '%s'}]"
            .formatted(to, timeout));
  }

  private void awaitDelivery(String list, int numbers, int refused) {
    soon(() -> assertThat(accepted).isEqualTo(Flows.numbers(numbers)));
    if (list.equals("sinks")) {
      Flows.awaitState(api, list, "'failed':%d,'backlog':0".formatted(refused));
    } else {
      soon(
          () ->
              assertThat(api.get("/api/v1/set-aside/webhook/s?limit=1000").content().get("items"))
                  .hasSize(refused));
      Flows.awaitState(api, list, "'droppedFailed':0,'droppedRefused':0,");
    }
  }

  @ParameterizedTest
  @CsvSource({"sinks, 409", "webhooks, 400"})
  void one_refused_message_among_a_thousand_is_recorded_and_the_others_arrive_once(
      String list, int code) {
    status = numbers -> numbers.contains(-1) ? code : 204;
    start(list);

    Flows.publishAround(relais, "p/bad", "-1");

    awaitDelivery(list, 999, 1);
    assertThat(api.get("/api/v1/" + list + "/s/failures").is(200).body())
        .contains("p/bad", "refused", "" + code);
    api.post("/api/v1/" + list + "/s/skip", "").is(409);
  }

  @ParameterizedTest
  @ValueSource(strings = {"sinks", "webhooks"})
  void a_skip_sets_aside_the_message_that_makes_the_batch_fail(String list) {
    status = numbers -> numbers.contains(-1) ? 500 : 204;
    start(list)
        .publish("p/good", "0", 1)
        .publish("p/good", "1", 1)
        .publish("p/bad", "-1", 1)
        .publish("p/good", "2", 1);

    soon(() -> api.post("/api/v1/" + list + "/s/skip", "").is(200));

    soon(() -> assertThat(accepted).containsExactly(0, 1, 2));
    assertThat(api.get("/api/v1/" + list + "/s/failures").body()).contains("p/bad", "skipped");
    String kind = list.replaceFirst("s$", "");
    assertThat(api.get("/api/v1/set-aside/" + kind + "/s").body()).contains("p/bad", "500");
  }

  @Test
  void the_accepted_parts_of_a_split_batch_are_not_sent_again() {
    var parts = new AtomicInteger();
    status = numbers -> numbers.size() > 10 ? 413 : parts.incrementAndGet() % 3 == 0 ? 429 : 204;

    Flows.publish(start("sinks"), "p/good", 1, 0, 40);

    awaitDelivery("sinks", 40, 0);
  }

  @Test
  void a_changed_webhook_keeps_its_events_and_a_removed_one_loses_its_metrics() {
    MqttSocket client = start("webhooks");
    configureWebhook("http://127.0.0.1:" + ServerProcess.freePort());
    Flows.publish(client, "p/good", 1, 0, 5);
    Flows.awaitState(api, "webhooks", "nothing is listening");

    configureWebhook(url);

    awaitDelivery("webhooks", 5, 0);
    soon(() -> assertThat(api.get("/metrics").body()).contains("webhook=\"s\""));
    Flows.change(api, "webhooks", "null");
    soon(() -> assertThat(api.get("/metrics").body()).doesNotContain("webhook=\"s\""));
  }

  @Test
  @Tag("servers")
  void a_webhook_that_is_refused_raises_an_alarm() {
    status = _ -> 401;

    start("webhooks").publish("p/good", "0", 1);

    soon(() -> assertThat(api.get("/api/v1/alarms").body()).contains("webhook-failing", "401"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"sinks", "webhooks"})
  void a_backlog_drains_although_a_full_batch_exceeds_the_timeout(String list) {
    status = _ -> 503;
    timeout = "1s";
    Flows.publish(start(list), "p/good", 1, 0, 40);

    status = numbers -> numbers.size() > 30 ? NO_RESPONSE : 204;

    awaitDelivery(list, 40, 0);
  }

  @ParameterizedTest
  @CsvSource({"sinks, rules, r", "webhooks, webhooks, s"})
  void the_api_reports_a_problem_exactly_while_messages_wait(
      String list, String shownIn, String name) {
    status = _ -> 503;
    start(list).publish("p/good", "0", 1);
    soon(
        () ->
            assertThat(Flows.state(api, shownIn, name).path("problem").toString()).contains("503"));

    status = _ -> 204;

    awaitDelivery(list, 1, 0);
    soon(() -> assertThat(Flows.state(api, shownIn, name).path("problem").isNull()).isTrue());
    assertThat(Flows.state(api, shownIn, name).get("lastError").asString()).contains("503");
  }
}

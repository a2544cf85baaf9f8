package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.api.Json;
import io.relais.protocol.Property;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.testkit.Clients;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests webhooks against a fake HTTP service that does not always accept the events.
class WebhooksTest {
  /// Decides the status of the service's response to each request. Requests are numbered from 1.
  private interface StatusPolicy {
    int status(int number) throws InterruptedException;
  }

  @AutoClose private final FakeHttpServer service = new FakeHttpServer().on("/hook", this::respond);
  private final CountDownLatch testFinished = new CountDownLatch(1);
  private final AtomicInteger requests = new AtomicInteger();
  private final List<JsonNode> accepted = new CopyOnWriteArrayList<>();
  private volatile StatusPolicy statusPolicy = number -> 204;

  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Clients clients = relais.clients();
  private Api api = Api.ready(relais);

  @TempDir private Path folder;

  private Response respond(Request request) throws InterruptedException {
    int status = statusPolicy.status(requests.incrementAndGet());
    if (status < 300) {
      Json.MAPPER.readTree(request.body()).forEach(accepted::add);
    }
    return new Response(status);
  }

  @AfterEach
  void close() {
    testFinished.countDown();
  }

  private void hook(String... settings) {
    List<String> all =
        new ArrayList<>(
            List.of(
                "webhooks.0.name=test",
                "webhooks.0.url=" + service.url() + "/hook?key=secret",
                "webhooks.0.retry-wait=1ms",
                "webhooks.0.batch-time=5ms"));
    for (String setting : settings) {
      all.add("webhooks.0." + setting);
    }
    relais.restart(all.toArray(String[]::new));
    api = Api.ready(relais);
  }

  private JsonNode state() {
    return api.get("/api/v1/webhooks").is(200).get("items").get(0);
  }

  private long count(String field) {
    return state().get(field).longValue();
  }

  private List<String> events() {
    return accepted.stream().map(event -> event.get("event").stringValue()).toList();
  }

  @Test
  void client_and_drop_events_are_sent_with_a_secret_header_from_a_file() throws IOException {
    Path secret = Files.writeString(folder.resolve("token"), "Bearer abc\n");
    hook(
        "events=client.connected, client.disconnected, client.subscribed, client.unsubscribed,"
            + " message.dropped",
        "headers.0.name=Authorization",
        "headers.0.value-file=" + secret);
    MqttSocket client = clients.open(MQTT_5);
    client.connect("press-7", options -> options.property(Property.MAXIMUM_PACKET_SIZE, 100L));
    client.subscribe("a/#", 0);
    client.publish("a/b", "x".repeat(200), 0);
    client.unsubscribe("a/#");
    client.disconnect();

    await().until(() -> accepted.size() == 5);
    assertThat(events())
        .containsExactlyInAnyOrder(
            "client.connected",
            "client.subscribed",
            "message.dropped",
            "client.unsubscribed",
            "client.disconnected");
    assertThat(accepted)
        .allSatisfy(event -> assertThat(event.get("clientId").stringValue()).isEqualTo("press-7"));
    assertThat(service.requests())
        .map(request -> request.header("Authorization"))
        .containsOnly("Bearer abc");
    assertThat(count("sentEvents")).isEqualTo(5);
    assertThat(state().toString()).doesNotContain("secret").doesNotContain("abc");
    assertThat(api.get("/metrics").body())
        .contains("relais_webhook_events_sent_total{webhook=\"test\"} 5.0");
  }

  @Test
  void messages_are_sent_once_each_in_batches_with_payloads_as_text_or_base64() {
    hook("events=message.published", "topics=a/#, +/b", "batch-events=10");
    MqttSocket client = clients.open(MQTT_5);
    client.connect("p");

    for (int i = 0; i < 25; i++) {
      client.publish("a/b", "größer " + i, i % 3);
    }
    client.publish("other", "x", 0);
    api.post(
            "/api/v1/publish",
            Api.json("{'topic': 'a', 'payload': '/w==', 'encoding': 'base64', 'retain': true}"))
        .is(200);

    await().until(() -> accepted.size() == 26);
    assertThat(accepted.getFirst().get("payload").stringValue()).isEqualTo("größer 0");
    assertThat(accepted.getFirst().get("encoding").stringValue()).isEqualTo("text");
    assertThat(accepted.getFirst().get("clientId").stringValue()).isEqualTo("p");
    assertThat(accepted.getLast().get("payload").stringValue()).isEqualTo("/w==");
    assertThat(accepted.getLast().get("encoding").stringValue()).isEqualTo("base64");
    assertThat(requests.get()).isBetween(3, 26);
    await().until(() -> count("queuedEvents") == 0);
  }

  @Test
  void a_hanging_service_slows_no_client_and_the_queue_stays_bounded() {
    statusPolicy =
        number -> {
          testFinished.await();
          return 204;
        };
    hook("events=message.published", "topics=#", "queue-events=100", "timeout=1m");
    MqttSocket subscriber = clients.connected(MQTT_5).subscribe("a", 0);
    MqttSocket client = clients.connected(MQTT_5);

    for (int i = 0; i < 1_000; i++) {
      client.sendPublish("a", "m", 0, 0);
    }

    for (int i = 0; i < 1_000; i++) {
      subscriber.receive();
    }
    await().until(() -> count("droppedQueueFull") == 900);
    assertThat(count("queuedEvents")).isEqualTo(100);
    await().until(() -> api.get("/api/v1/alarms").body().contains("dropped 900 of its events"));
    assertThat(api.get("/metrics").body())
        .contains(
            "relais_webhook_events_dropped_total{reason=\"queue-full\",webhook=\"test\"} 900.0");
  }

  @Test
  void a_request_that_times_out_is_retried() {
    statusPolicy =
        number -> {
          if (number == 1) {
            testFinished.await();
          }
          return 204;
        };
    hook("events=message.published", "topics=#", "timeout=100ms");

    clients.connected(MQTT_5).publish("a", "1", 1);

    // On a busy machine, the retries can time out too, so allow plenty of time.
    await().atMost(Duration.ofMinutes(1)).until(() -> count("sentEvents") == 1);
    assertThat(count("retries")).isPositive();
    assertThat(state().get("lastError").stringValue()).contains("100 ms");
  }
}

package io.relais.systemtests.connectors;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.connectors.Flows.keys;
import static io.relais.systemtests.telemetry.Asking.soon;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Request;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.api.Api;
import io.relais.systemtests.telemetry.Asking;
import io.relais.testkit.MqttSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/// Tests the endpoints for set-aside messages, with an HTTP service that refuses every request that
/// contains a certain word.
class SetAsideTest {
  private static final String SINK =
      "telemetry.rules.r. filter=p/{device} to.0=s telemetry.sinks.s. type=http url=%s batch-time=10ms";
  private static final String WEBHOOK =
      "webhooks.0. name=s url=%s events.0=message.published topics.0=p/# batch-time=10ms retry-wait=10ms";

  @TempDir Path folder;
  @AutoClose private final FakeHttpServer service = new FakeHttpServer().on("/", this::respond);
  @AutoClose private EmbeddedRelais relais;
  private final List<JsonNode> accepted = new CopyOnWriteArrayList<>();
  private volatile String refusedWord = "bad";
  private volatile boolean isBusy;
  private Api api;

  private Response respond(Request request) {
    if (isBusy) {
      return new Response(503);
    }
    if (request.body().contains(refusedWord)) {
      return new Response(422);
    }
    JsonNode body = Json.MAPPER.readTree(request.body());
    accepted.addAll((body.isArray() ? body : body.get("points")).values());
    return new Response(204);
  }

  private MqttSocket start(String settings) {
    if (relais != null) {
      relais.close();
    }
    relais =
        EmbeddedRelais.start(keys("store=disk data=" + folder + " " + settings, service.url()));
    api = Api.ready(relais);
    return relais.clients().connected(MQTT_5);
  }

  private void awaitSetAside(String part) {
    soon(() -> assertThat(api.get("/api/v1/set-aside").is(200).body()).contains(Api.json(part)));
  }

  private void awaitNone() {
    awaitSetAside("'items':[]");
  }

  @Test
  void a_sink_delivers_its_messages_by_itself_after_a_restart_and_a_repair() {
    MqttSocket client = start(SINK);
    Flows.publish(client, "p/bad", 1, 0, 300);
    client.publish("p/good", "1", 1);
    awaitSetAside("'kind':'sink','name':'s','entry':'s','configured':true,'messages':300,");
    soon(() -> assertThat(Asking.alarms(api)).contains("messages-set-aside sink s"));
    assertThat(api.get("/metrics").body())
        .contains("relais_set_aside_messages{kind=\"sink\",name=\"s\"} 300");

    start(SINK);
    refusedWord = "nothing";

    awaitNone();
    assertThat(accepted).hasSize(301).doesNotHaveDuplicates();
    Flows.awaitState(api, "sinks", "'written':301,'failed':300,'backlog':0");
  }

  @Test
  void the_messages_of_a_removed_sink_can_be_listed_downloaded_and_discarded() {
    MqttSocket client = start(SINK);
    Flows.publish(client, "p/bad", 1, 0, 5);
    client.publish("p/good", "1", 1);
    awaitSetAside("'messages':5,");
    String path = "/api/v1/set-aside/sink/s";

    start("");

    awaitSetAside("'configured':false");
    Api.Answer first = api.get(path + "?limit=3").is(200);
    Api.Answer second = api.get(path + "?cursor=" + first.text("next")).is(200);
    assertThat(first.get("items").get(0).toString())
        .contains(Api.json("'rule':'r'"), Api.json("'topic':'p/bad','payload':'0'"), "422");
    assertThat(second.content().findValuesAsString("payload")).containsExactly("3", "4");
    assertThat(second.get("next").isNull()).isTrue();
    assertThat(api.get(path + "/download").is(200).body().lines())
        .hasSize(5)
        .startsWith(first.get("items").get(0).toString());
    api.post(path + "/retry", "").is(409);
    assertThat(api.delete(path + "?id=5").is(200).get("messages").asInt()).isOne();
    assertThat(api.delete(path + "?through=3").is(200).get("messages").asInt()).isEqualTo(3);
    api.delete(path + "?id=5").is(404);
    api.delete(path + "?through=").is(400);
    api.delete("/api/v1/set-aside/sink/other").is(404);
    assertThat(api.get(path).content().findValuesAsString("payload")).containsExactly("3");
  }

  @Test
  void a_webhook_retries_on_request_and_clears_the_retain_flag_of_an_outdated_value() {
    start(WEBHOOK)
        .publishRetained("p/a", "bad", 1)
        .publishRetained("p/b", "bad", 0)
        .publish("p/c", "very bad", 1)
        .publishRetained("p/a", "new", 1);
    awaitSetAside("'messages':3,");
    assertThat(Asking.alarms(api)).noneMatch(alarm -> alarm.startsWith("webhook-dropping"));
    start(WEBHOOK);
    refusedWord = "very";
    accepted.clear();
    isBusy = true;

    api.post("/api/v1/set-aside/webhook/s/retry", "").is(200);
    Flows.awaitState(api, "webhooks", "'problem':'it responded with status 503'");
    isBusy = false;

    Flows.awaitState(api, "webhooks", "'problem':null");
    awaitSetAside("'messages':1,");
    awaitSetAside("'retrying':false");
    assertThat(accepted)
        .filteredOn(event -> event.get("payload").asString().equals("bad"))
        .map(event -> event.get("topic").asString() + " " + event.get("retain"))
        .containsExactlyInAnyOrder("p/a false", "p/b true");
  }

  @Test
  void a_client_event_whose_attempts_are_used_up_is_repeated_as_it_was() {
    refusedWord = "client.disconnected";
    start(WEBHOOK + " events.1=client.disconnected attempts=1").disconnect();
    awaitSetAside("'messages':1,");
    JsonNode stored = api.get("/api/v1/set-aside/webhook/s").get("items").get(0);
    refusedWord = "nothing";

    api.post("/api/v1/set-aside/webhook/s/retry?id=" + stored.get("id"), "").is(200);

    awaitNone();
    assertThat(accepted)
        .map(JsonNode::toString)
        .containsExactly(
            Api.json("{'event':'client.disconnected',")
                + stored.get("payload").asString().substring(1));
  }
}

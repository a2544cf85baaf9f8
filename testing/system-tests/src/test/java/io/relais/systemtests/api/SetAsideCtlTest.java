package io.relais.systemtests.api;

import static io.relais.protocol.ProtocolVersion.MQTT_5;
import static io.relais.systemtests.telemetry.Asking.soon;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Json;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.WarmProgram;
import io.relais.testkit.MqttSocket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/// Tests `relais ctl set-aside`.
@Tag("tools")
class SetAsideCtlTest {
  /// Contains ESC, the one-byte form of its control sequence, and a right-to-left override.
  private static final String UNSAFE = "a\u001b[2J\u009b2J\u202eb";

  @AutoClose private final FakeHttpServer service = new FakeHttpServer();
  @RegisterExtension private final EmbeddedRelais relais = EmbeddedRelais.start();
  private final Api api = Api.ready(relais);
  private volatile boolean isRefusing = true;
  @TempDir private Path folder;
  private WarmProgram program;

  @BeforeEach
  void start() throws IOException {
    var environment =
        Map.of(
            "RELAIS_URL",
            "http://127.0.0.1:" + relais.api().getPort(),
            "RELAIS_KEY",
            String.valueOf(api.token()));
    program = relais.closing(new WarmProgram(folder, environment, null));
  }

  private String ctl(int code, String arguments) throws IOException {
    WarmProgram.Ended ended =
        program.run(
            List.of(("ctl set-aside " + arguments).strip().split(" ", -1)), Duration.ofMinutes(1));
    assertThat(ended.code()).as(ended.output()).isEqualTo(code);
    return ended.output();
  }

  @Test
  void messages_are_listed_downloaded_retried_and_discarded() throws IOException {
    service.on(
        "/", request -> new Response(isRefusing && request.body().contains("p/bad") ? 400 : 204));
    String webhook =
        "{'name': 'shop', 'url': '%s', 'events': ['message.published'], 'topics': ['p/#'], 'retry-wait': '50ms'}"
            .formatted(service.url());
    api.send(
            "PATCH",
            "/api/v1/configuration",
            Api.json("{'changes': {'webhooks': [%s]}}".formatted(webhook)))
        .is(200);
    MqttSocket client = relais.clients().connected(MQTT_5);
    List<String> payloads = List.of(UNSAFE, "second", "third", "fourth", "fifth");
    payloads.forEach(payload -> client.publish("p/bad", payload, 1));
    client.publish("p/good", "accepted", 1);

    soon(() -> assertThat(ctl(0, "")).containsPattern("webhook +shop +true +5 +\\d+ +5 .*400"));
    assertThat(ctl(0, "list webhook shop -n 2"))
        .containsPattern("1 .* p/bad +text +a�\\[2J�2J�b .*400")
        .contains("second", "only the first 2")
        .doesNotContain("third");

    String printed = ctl(0, "download webhook shop");
    assertThat(printed).doesNotContain("\u001b", "\u009b", "\u202e");
    assertThat(printed.lines().map(line -> Json.MAPPER.readTree(line).get("payload").asString()))
        .containsExactlyElementsOf(payloads);
    assertThat(ctl(0, "download webhook shop shop.jsonl")).startsWith("shop.jsonl: ");
    assertThat(folder.resolve("shop.jsonl")).content(UTF_8).isEqualTo(printed + "\n");

    assertThat(ctl(2, "discard webhook shop --id 1 --through 2")).contains("not both");
    assertThat(ctl(0, "discard webhook shop --id 2")).isEqualTo("discarded 1 message");
    assertThat(ctl(0, "discard webhook shop --through 3")).isEqualTo("discarded 2 messages");
    assertThat(ctl(1, "retry webhook shop --id 1")).contains("no set-aside message with the ID 1");
    assertThat(ctl(1, "download sink shop")).contains("The sink shop has no set-aside messages");

    isRefusing = false;
    assertThat(ctl(0, "retry webhook shop --id 5 --json")).containsPattern("\"messages\" ?: 1");
    soon(() -> assertThat(ctl(0, "list webhook shop")).contains("fourth").doesNotContain("fifth"));
    assertThat(ctl(0, "retry webhook shop")).isEqualTo("retrying 1 message");
    soon(() -> assertThat(ctl(0, "--json")).isEqualTo("[ ]"));
  }

  @Test
  void a_download_that_is_cut_off_fails_and_keeps_the_old_file() throws IOException {
    byte[] part = "{\"id\":1}\n{\"id".getBytes(UTF_8);
    service.onExchange(
        "/api/v1/set-aside/sink/",
        exchange -> {
          // A proxy can end a partial response cleanly.
          boolean isProxy = exchange.getRequestURI().getPath().contains("proxied");
          exchange.sendResponseHeaders(200, isProxy ? part.length : 1_000);
          exchange.getResponseBody().write(part);
          exchange.getResponseBody().flush();
          exchange.close();
        });
    Path file = Files.writeString(folder.resolve("old.jsonl"), "old");

    for (String sink : List.of("direct", "proxied")) {
      String download = "download --url %s sink %s".formatted(service.url(), sink);
      assertThat(ctl(1, download)).contains("incomplete").doesNotContain("\n{\"id");
      assertThat(ctl(1, download + " old.jsonl")).contains("incomplete");
    }

    assertThat(file).hasContent("old");
  }
}

package io.relais.systemtests.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.broker.routing.Tap;
import io.relais.features.webhooks.Webhook;
import io.relais.features.webhooks.WebhookScope;
import io.relais.features.webhooks.WebhookSettings;
import io.relais.formats.tls.ClientTls;
import io.relais.node.config.WebhookEvent;
import io.relais.runtime.Clock;
import io.relais.runtime.FakeHttpServer;
import io.relais.runtime.FakeHttpServer.Response;
import io.relais.storage.Message;
import io.relais.systemtests.clients.Certificates;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Tests a webhook over TLS, without a broker. `WebhooksTest` tests webhooks with a broker.
class WebhookTest {
  private Certificates files;
  private final BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
  private FakeHttpServer service;
  private final List<Webhook> open = new ArrayList<>();
  private final List<Tap> taps = new ArrayList<>();

  @TempDir private Path folder;

  @BeforeEach
  void start() throws IOException {
    files = Certificates.make(folder);
    var context = new ClientTls(null, files.certificate(), files.key()).context();
    service =
        new FakeHttpServer(context)
            .on(
                "/",
                request -> {
                  bodies.add(request.body());
                  return new Response(204);
                });
  }

  @AfterEach
  void close() {
    open.forEach(Webhook::close);
    service.close();
  }

  private Webhook webhook(@Nullable Path ca) throws IOException {
    var webhook =
        new Webhook(
            new WebhookSettings(
                "test",
                URI.create("https://localhost:" + service.port() + "/"),
                List.of(WebhookEvent.CLIENT_CONNECTED),
                List.of(),
                List.of(),
                10,
                Duration.ZERO,
                10,
                Duration.ofSeconds(5),
                1,
                Duration.ofMillis(1),
                ca,
                WebhookScope.WHOLE_BROKER),
            Clock.SYSTEM);
    open.add(webhook);
    webhook.start((filter, tap) -> taps.add(tap));
    return webhook;
  }

  private void emitEvent() {
    byte[] event = "{\"clientId\":\"c\"}".getBytes(StandardCharsets.UTF_8);
    taps.getLast().offer(Message.of("$events/client/connected", event, 0, false));
  }

  @Test
  void events_are_sent_only_to_a_service_whose_ca_is_trusted() throws Exception {
    Path ca = files.authority();
    Webhook untrusting = webhook(null);
    emitEvent();
    await().until(() -> untrusting.state().droppedFailed() == 1);
    assertThat(bodies).isEmpty();

    Webhook trusting = webhook(ca);
    emitEvent();

    assertThat(bodies.poll(10, TimeUnit.SECONDS))
        .isEqualTo("[{\"event\":\"client.connected\",\"clientId\":\"c\"}]");
    await().until(() -> trusting.state().sent() == 1);
    assertThat(untrusting.state().lastError()).startsWith("TLS failed");
  }

  @Test
  void a_ca_file_without_certificates_fails_at_startup() throws IOException {
    Path empty = Files.writeString(folder.resolve("empty.pem"), "");

    assertThatThrownBy(() -> webhook(empty))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no certificate");
  }
}

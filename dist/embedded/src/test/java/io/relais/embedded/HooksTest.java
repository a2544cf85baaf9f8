package io.relais.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.spi.Authenticator;
import io.relais.spi.Authenticator.LoginAnswer;
import io.relais.spi.Authorizer;
import io.relais.spi.Client;
import io.relais.spi.Event;
import io.relais.spi.Message;
import io.relais.testkit.Connecting;
import io.relais.testkit.MqttSocket;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class HooksTest {
  @RegisterExtension final Running running = new Running();
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final BlockingQueue<Message> messages = new LinkedBlockingQueue<>();

  private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
    return requireNonNull(queue.poll(30, TimeUnit.SECONDS));
  }

  @Test
  void events_carry_the_authenticated_client_and_its_attributes() throws InterruptedException {
    Relais broker =
        running.start(
            Relais.builder()
                .onEvent(events::add)
                .set("mqtt.events", false)
                .authenticator(
                    Authenticator.detailed(
                        (client, name, token) -> {
                          client.attributes().put("token", name + ":" + new String(token, UTF_8));
                          return LoginAnswer.accept("ann").withGroups(Set.of("staff"));
                        })));
    MqttSocket first = running.open();
    first.connect(
        "a",
        options ->
            options
                .password("t")
                .keepAlive(77)
                .properties(Properties.builder().addUser("k", "v").build()));
    first.subscribe("x", 1).unsubscribe("x");
    Client client = broker.client("a").orElseThrow();

    running.open().connect("a", options -> options.password("t"));

    assertThat(List.of(next(events), next(events), next(events), next(events)))
        .containsExactly(
            new Event.Connected(client),
            new Event.Subscribed(client, "x", 1),
            new Event.Unsubscribed(client, "x"),
            new Event.Disconnected(client, "session-taken-over"));
    assertThat(next(events))
        .isInstanceOf(Event.Connected.class)
        .isNotEqualTo(new Event.Connected(client));
    assertThat(client.username() + client.groups() + client.attributes() + client.protocolVersion())
        .isEqualTo("ann[staff]{token=null:t}5.0");
    assertThat(client.connect().keepAlive()).hasSeconds(77);
    assertThat(client.connect().userProperties())
        .containsExactly(new Message.UserProperty("k", "v"));
  }

  @Test
  void a_login_can_expire_be_refused_with_a_reason_or_fail_temporarily() {
    Relais broker =
        running.start(
            Relais.builder()
                .authenticator(
                    Authenticator.detailed(
                        (_, name, _) ->
                            switch (requireNonNull(name)) {
                              case "short" ->
                                  LoginAnswer.accept(name).until(Instant.now().plusSeconds(2));
                              case "over" -> LoginAnswer.accept(name).until(Instant.EPOCH);
                              case "later" -> throw new Authorizer.TryLater("the database is away");
                              default -> LoginAnswer.refuse("the account is locked");
                            })));
    MqttSocket brief = running.open();
    brief.connect("a", options -> options.username("short"));

    assertThat(running.responseTo(options -> options.username("later")))
        .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    assertThat(running.responseTo(options -> options.username("over")))
        .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(running.responseTo(options -> options.username("locked")))
        .isEqualTo(ReasonCode.BAD_USER_NAME_OR_PASSWORD);
    assertThat(broker.explain("#"))
        .contains("the account is locked")
        .doesNotContain("..", "relais ctl");
    assertThat(brief.expect(Packet.Disconnect.class, Duration.ofSeconds(30)).reason().isError())
        .isTrue();
  }

  @Test
  void a_listener_sees_the_sender_expiry_format_and_stored_flag_of_a_message()
      throws InterruptedException {
    Relais broker = running.start(Relais.builder());
    broker.publish(
        Message.of("a", "old").withRetain(true).withUtf8(true).withExpiry(Duration.ofHours(1)));
    broker.subscribe("a", messages::add);

    running.connected("ann").publishRetained("a", "new", 1);

    Message old = next(messages);
    assertThat(old.expiry()).isBetween(Duration.ofMinutes(59), Duration.ofHours(1));
    assertThat(List.of(old, next(messages)))
        .map(message -> message.sender() + " " + message.isStored() + " " + message.isUtf8())
        .containsExactly("null true true", "ann false false");
    assertThatThrownBy(() -> broker.publish(Message.of("a", new byte[] {-1}).withUtf8(true)))
        .hasMessageContaining("UTF-8");
  }

  @Test
  void publish_to_reaches_one_client_even_offline_until_its_session_ends() {
    Relais broker =
        running.start(
            Relais.builder().set("limits.queue-messages", 1).set("limits.queue-full", "reject"));
    MqttSocket online = running.connected("near").subscribe("#", 1);
    MqttSocket offline = running.open();
    offline.connect("away", Connecting::persistent);
    offline.subscribe("a", 1);
    assertThat(broker.disconnect("away")).isTrue();
    Message message = Message.of("a", "").withQos(2);

    assertThat(
            List.of(
                broker.publishTo("away", message),
                broker.publishTo("away", message.withTopic("b")),
                broker.publishTo("nobody", message),
                broker.publishTo("near", message.withTopic("c"))))
        .containsExactly(true, false, false, true);

    assertThatThrownBy(() -> broker.publishTo("away", message)).hasMessageContaining("is full");
    assertThat(online.expectPublish().topic()).isEqualTo("c");
    MqttSocket reconnected = running.open();
    reconnected.connect("away", Connecting::persistent);
    assertThat(reconnected.expectPublish().qos()).isOne();
    assertThat(broker.endSession("away")).isTrue();
    assertThat(broker.figures().sessions()).isZero();
  }

  @Test
  void asynchronous_publishes_stay_in_order_and_each_drop_is_reported() {
    Relais broker =
        running.start(
            Relais.builder()
                .memoryBytes(16 << 20)
                .onPublished("a", messages::add)
                .onEvent(events::add));
    MqttSocket small = running.open();
    small.connect("small", options -> options.property(Property.MAXIMUM_PACKET_SIZE, 100L));
    small.subscribe("a", 0);
    List<Message> sent =
        IntStream.range(0, 500).mapToObj(i -> Message.of("a", "%200d".formatted(i))).toList();

    sent.stream().map(broker::publishAsync).toList().forEach(CompletableFuture::join);

    assertThat(broker.awaitListeners(Duration.ofSeconds(30))).isTrue();
    assertThat(List.copyOf(messages)).isEqualTo(sent);
    assertThat(events).filteredOn(Event.Dropped.class::isInstance).hasSize(500);
    assertThatThrownBy(broker.publishAsync(Message.of("$delayed/x/a", ""))::join)
        .hasCauseInstanceOf(IllegalStateException.class);
  }

  @Test
  void a_key_store_provides_the_tls_key_and_the_trusted_client_certificates(@TempDir Path folder)
      throws Exception {
    Path file = folder.resolve("keys.p12");
    assertThat(
            new ProcessBuilder(
                    System.getProperty("java.home") + "/bin/keytool",
                    "-genkeypair",
                    "-keyalg",
                    "EC",
                    "-dname",
                    "CN=ann",
                    "-storepass",
                    "secret",
                    "-keystore",
                    file.toString())
                .start()
                .waitFor())
        .isZero();
    char[] password = "secret".toCharArray();
    KeyStore store = KeyStore.getInstance(file.toFile(), password);
    RelaisBuilder builder =
        Relais.builder()
            .listen("ssl://127.0.0.1:0")
            .onEvent(events::add)
            .set(
                "listeners.0.tls", Map.of("client-certificate", "required", "username-from", "cn"));
    Relais distrusting = running.start(builder.tls(store, password));
    store.setCertificateEntry("authority", store.getCertificate("mykey"));
    SSLContext context = KeyStores.context(store, password);

    assertThatThrownBy(() -> connect(context, distrusting)).isInstanceOf(IOException.class);
    assertThat(connect(context, running.start(builder.tls(context)))).isEqualTo(0x2002_0000);
    assertThat(((Event.Connected) next(events)).client().username()).isEqualTo("ann");
    assertThatThrownBy(() -> builder.tls(store, "wrong".toCharArray()))
        .hasMessageContaining("password");
    assertThatThrownBy(Relais.builder().tls(context)::start)
        .hasMessageContaining("No listener uses");
  }

  private static int connect(SSLContext context, Relais broker) throws IOException {
    try (Socket socket = context.getSocketFactory().createSocket("127.0.0.1", broker.port())) {
      socket.getOutputStream().write(HexFormat.of().parseHex("100c00044d515454040200000000"));
      return new DataInputStream(socket.getInputStream()).readInt();
    }
  }

  @Test
  void futures_complete_on_the_brokers_callback_threads() {
    Relais broker = running.start(Relais.builder());
    Set<String> threads = new HashSet<>();
    await()
        .pollInSameThread()
        .until(
            () -> {
              threads.add(
                  broker
                      .publishAsync(Message.of("a", "b").withRetain(true))
                      .thenApply(_ -> Thread.currentThread().getName())
                      .join());
              return threads.contains("relais-answer");
            });
    assertThat(threads).isSubsetOf("relais-answer", Thread.currentThread().getName());
  }

  @Test
  void a_listener_can_close_a_broker_that_is_closing() {
    Relais broker = running.start(Relais.builder());
    running.open().connect("a");
    var interrupted = new CompletableFuture<Boolean>();
    broker.onEvent(
        event -> {
          if (event instanceof Event.Disconnected) {
            broker.close();
            interrupted.complete(Thread.interrupted());
          }
        });
    broker.close();
    assertThat(interrupted).isCompletedWithValue(false);
  }

  @Test
  void a_hook_that_closes_the_broker_is_not_interrupted() {
    var broker = new CompletableFuture<Relais>();
    var interrupted = new CompletableFuture<Boolean>();
    broker.complete(
        running.start(
            Relais.builder()
                .interceptor(
                    (_, message) -> {
                      broker.join().close();
                      interrupted.complete(Thread.interrupted());
                      return message;
                    })));
    MqttSocket client = running.open();
    client.connect("a");
    client.sendPublish("a", "b", 0, 0).close();
    assertThat(interrupted).succeedsWithin(Duration.ofSeconds(30)).isEqualTo(false);
  }
}

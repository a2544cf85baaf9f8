package io.relais.embedded;

import static io.relais.testkit.MqttSocket.subscription;
import static io.relais.testkit.MqttSocket.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.spi.Authenticator;
import io.relais.spi.Authorizer;
import io.relais.spi.Client;
import io.relais.spi.Extension;
import io.relais.spi.Interceptor;
import io.relais.spi.Key;
import io.relais.spi.Message;
import io.relais.spi.Plugin;
import io.relais.spi.Source;
import io.relais.spi.SourceRecord;
import io.relais.testkit.MqttSocket;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests authenticators, authorizers, interceptors and sources in a running broker.
class ExtensionsTest {
  @RegisterExtension final Running running = new Running();

  private static Authorizer denying(String denied, AtomicInteger calls, boolean isStable) {
    return new Authorizer() {
      @Override
      public boolean mayConnect(Client client) {
        return !client.clientId().equals(denied);
      }

      @Override
      public boolean mayPublish(Client client, String topic, int qos, boolean retain) {
        calls.incrementAndGet();
        return !topic.equals(denied);
      }

      @Override
      public boolean maySubscribe(Client client, String filter, int qos) {
        return !filter.equals(denied);
      }

      @Override
      public boolean isStable() {
        return isStable;
      }
    };
  }

  @Test
  void the_rules_and_an_authorizer_must_both_allow_something() {
    running.start(
        Relais.builder()
            .authorizer(denying("open/secret", new AtomicInteger(), false))
            .yaml(
                "authorization: {wide-filters: narrow, rules: [{effect: allow, filter: 'open/#'}]}"));
    MqttSocket client = running.connected("a").subscribe("open/a", 1);

    assertThat(Running.responseTo(client, "open/b", "x").reason().isError()).isFalse();
    assertThat(Running.responseTo(client, "open/secret", "x").reason())
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
    assertThat(Running.responseTo(client, "$delayed/1/open/secret", "x").reason())
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
    assertThat(Running.responseTo(client, "closed", "x").reason())
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
    assertThat(
            client
                .suback(Properties.NONE, subscription("open/secret", 0), subscription("#", 0))
                .reasons())
        .containsOnly(ReasonCode.NOT_AUTHORIZED);
    assertThat(running.responseTo(options -> options.id("open/secret")))
        .isEqualTo(ReasonCode.NOT_AUTHORIZED);
  }

  @ParameterizedTest
  @CsvSource({"true, 1", "false, 5"})
  void a_stable_authorizer_is_called_once_per_topic(boolean isStable, int times) {
    var calls = new AtomicInteger();
    running.start(Relais.builder().authorizer(denying("other", calls, isStable)));
    MqttSocket client = running.connected("a");

    IntStream.range(0, 5).forEach(_ -> client.publish("t", "x", 1));

    assertThat(calls).hasValue(times);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void interceptors_change_messages_in_turn_and_keep_their_order(int qos) {
    running.start(
        Relais.builder()
            .interceptor((client, message) -> message.withTopic("from/" + client.clientId()))
            .interceptor(
                (_, message) -> message.withPayload(message.topic() + "=" + message.text())));
    MqttSocket reader = running.connected("reader").subscribe("#", 0);
    MqttSocket writer = running.connected("writer");

    for (int i = 1; i <= 50; i++) {
      writer.sendPublish("t", "" + i, qos, qos == 0 ? 0 : i);
    }

    for (int i = 1; i <= 50; i++) {
      assertThat(text(reader.receive())).isEqualTo("from/writer=" + i);
    }
  }

  @Test
  void a_message_just_before_the_end_of_its_connection_still_passes() {
    running.start(Relais.builder().interceptor((_, message) -> message.withPayload("changed")));
    MqttSocket reader = running.connected("reader").subscribe("#", 0);

    running.connected("writer").sendPublish("t", "x", 0, 0).disconnect();

    assertThat(text(reader.receive())).isEqualTo("changed");
  }

  @Test
  void a_message_that_an_interceptor_replaces_keeps_its_original_qos() {
    running.start(Relais.builder().interceptor((_, _) -> Message.of("new", "y")));
    MqttSocket reader = running.connected("reader").subscribe("#", 1);

    running.connected("writer").publish("t", "x", 1);

    assertThat(reader.receive().qos()).isEqualTo(1);
  }

  @Test
  void explain_names_the_authorizer_after_the_client_has_left() {
    Relais broker =
        running.start(Relais.builder().authorizer(denying("secret", new AtomicInteger(), false)));
    MqttSocket client = running.connected("a");
    Running.responseTo(client, "secret", "x");

    client.disconnect();

    await().until(() -> broker.explain("secret").contains("has disconnected"));
    assertThat(broker.explain("secret"))
        .contains("was refused: the authorizer of the application does not allow this");
  }

  @Test
  void explain_names_the_access_rule_that_refused_the_client_of_a_tenant() {
    Relais broker =
        running.start(
            Relais.builder()
                .set("listeners.0.name", "devices")
                .set("tenants.acme.listeners", "devices")
                .set(
                    "authorization.rules",
                    List.of(
                        Map.of("effect", "deny", "filter", "acme/secret"),
                        Map.of("effect", "deny", "filter", "#"))));

    Running.responseTo(running.connected("a"), "secret", "x");

    await()
        .untilAsserted(
            () ->
                assertThat(broker.explain("acme/secret"))
                    .contains("'$tenant/acme/a' to 'acme/secret' was refused: rule 1 of 2"));
  }

  private static Interceptor of(String filter, Interceptor delegate) {
    return new Interceptor() {
      @Override
      public String filter() {
        return filter;
      }

      @Override
      public Message intercept(Client client, Message message) throws Exception {
        return delegate.intercept(client, message);
      }
    };
  }

  @Test
  void neither_a_will_nor_a_delayed_message_bypasses_an_interceptor() {
    Relais broker =
        running.start(
            Relais.builder()
                .interceptor(
                    of(
                        "checked/#",
                        (_, message) -> {
                          if (message.text().equals("bad")) {
                            throw new Interceptor.Refusal("that is bad");
                          }
                          return message.withPayload("good");
                        })));
    MqttSocket reader = running.connected("reader").subscribe("#", 1);
    running.open().connect("refused", options -> options.will("checked/will", "bad", 1, false));
    running.open().connect("changed", options -> options.will("checked/will", "x", 1, false));
    MqttSocket writer = running.connected("writer");

    Packet.Puback refused = Running.responseTo(writer, "$delayed/1/checked/a", "bad");
    broker.drop("refused");
    broker.drop("changed");

    assertThat(refused.reason()).isEqualTo(ReasonCode.IMPLEMENTATION_SPECIFIC_ERROR);
    assertThat(refused.properties().string(Property.REASON_STRING)).isEqualTo("that is bad");
    assertThat(text(reader.receive())).isEqualTo("good");
    writer.publish("other", "bad", 1).publish("$delayed/1/checked/a", "x", 1);
    assertThat(text(reader.receive())).isEqualTo("bad");
    assertThat(reader.receive())
        .extracting(Packet.Publish::topic, MqttSocket::text)
        .containsExactly("checked/a", "good");
  }

  @ParameterizedTest
  @ValueSource(strings = {"error", "null", "hang", "wildcard", "reserved", "large"})
  @SuppressWarnings("NullAway") // a plugin can return null despite the annotations
  void a_failing_interceptor_disconnects_the_publisher_and_blocks_no_other_client(String fault) {
    var never = new CountDownLatch(1);
    running.start(
        Relais.builder()
            .maxPayloadBytes(10)
            .set("limits.plugin-timeout", Duration.ofSeconds(fault.equals("hang") ? 1 : 30))
            .interceptor(
                of(
                    "checked",
                    (_, message) ->
                        switch (fault) {
                          case "error" -> throw new NoClassDefFoundError("secret detail");
                          case "null" -> null;
                          case "hang" -> message.withRetain(never.await(1, TimeUnit.MINUTES));
                          case "wildcard" -> message.withTopic("a/#");
                          case "reserved" -> message.withTopic("$SYS/a");
                          default -> message.withPayload(new byte[11]);
                        })));
    MqttSocket reader = running.connected("reader").subscribe("#", 1);
    MqttSocket writer = running.connected("writer").sendPublish("checked", "x", 1, 1);

    running.connected("other").publish("other", "y", 1);

    assertThat(text(reader.receive())).isEqualTo("y");
    Packet.Disconnect refused = writer.expect(Packet.Disconnect.class);
    assertThat(refused.reason()).isEqualTo(ReasonCode.SERVER_BUSY);
    assertThat(refused.properties().string(Property.REASON_STRING))
        .isEqualTo("the plugin application failed");
    reader.expectNothingFrom(running.connected("writer"));
  }

  @Test
  void an_authenticator_or_authorizer_that_throws_keeps_the_client_out() {
    running.start(
        Relais.builder()
            .authenticator((_, name, _) -> Authenticator.Decision.valueOf(name))
            .authorizer(
                new Authorizer() {
                  @Override
                  public boolean mayConnect(Client client) {
                    return Integer.parseInt(client.clientId()) > 0;
                  }
                }));

    assertThat(running.responseTo(options -> options.id("1").username("ACCEPT")))
        .isEqualTo(ReasonCode.SUCCESS);
    assertThat(running.responseTo(options -> options.id("1").username("boom")))
        .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
    assertThat(running.responseTo(options -> options.id("boom").username("ACCEPT")))
        .isEqualTo(ReasonCode.SERVER_UNAVAILABLE);
  }

  @Test
  void slow_logins_do_not_hold_up_an_interceptor() throws InterruptedException {
    var loginsStarted = new CountDownLatch(64);
    var releaseLogins = new CountDownLatch(1);
    running.start(
        Relais.builder()
            .allowAnonymous(true)
            .set("limits.plugin-timeout", "1m")
            .interceptor((_, message) -> message)
            .authenticator(
                (_, _, _) -> {
                  loginsStarted.countDown();
                  releaseLogins.await();
                  return Authenticator.Decision.ACCEPT;
                }));
    MqttSocket publisher = running.connected("publisher");
    for (int i = 0; i < 64; i++) {
      running.open().sendConnect("slow" + i, options -> options.username("ann"));
    }
    assertThat(loginsStarted.await(30, TimeUnit.SECONDS)).isTrue();

    assertThat(Running.responseTo(publisher, "a", "x").reason().isError()).isFalse();
    releaseLogins.countDown();
  }

  /// A source that interrupts itself in its first run, and publishes a message in its second run.
  record SelfInterrupting(@Key("Whether to set the interrupt flag.") boolean setsFlag)
      implements Source.Settings {
    @Override
    public String address() {
      return "nowhere";
    }

    @Override
    public Source open() {
      return context -> {
        if (context.hasConnected()) {
          context.publish(List.of(new SourceRecord(null, Map.of(), new byte[] {'x'})));
          return;
        }
        context.onConnected();
        if (setsFlag) {
          Thread.currentThread().interrupt();
          throw new InterruptedIOException();
        }
        throw new InterruptedException();
      };
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void a_source_that_interrupts_itself_runs_again(boolean setsFlag) {
    Plugin plugin =
        new Plugin() {
          @Override
          public String name() {
            return "test";
          }

          @Override
          public List<Extension> extensions() {
            return List.of(new Extension("flaky", "Flaky", SelfInterrupting.class));
          }
        };
    running.start(
        Relais.builder()
            .plugin(plugin)
            .yaml(
                "telemetry: {sources: {s: {type: flaky, to: in, sets-flag: %s}}}"
                    .formatted(setsFlag)));

    MqttSocket client = running.connected("a").subscribe("in", 0);

    assertThat(text(client.receive())).isEqualTo("x");
  }
}

package io.relais.systemtests.clients;

import static io.relais.systemtests.clients.ConnectOptions.uniqueName;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.relais.testkit.Commands;
import io.relais.testkit.RelaisProcess;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Tests the basics of MQTT with each combination of library, version and transport.
@Execution(ExecutionMode.CONCURRENT)
@Tag("clients")
class RealClientsTest {
  private static final String USERNAME = "alice";
  private static final String PASSWORD = "right";
  private static final int MANY = 1_000;

  private static Broker broker;

  static Stream<Setup> setups() {
    return Setup.allClean().stream();
  }

  static Stream<Setup> setupsOverTcp() {
    return setups().filter(setup -> setup.transport() == Transport.TCP);
  }

  /// The combinations of library, transport and MQTT version that [CompatibilityTest] does not test
  /// with a persistent session.
  static Stream<Setup> otherPersistentSetups() {
    return setups()
        .map(Setup::withPersistentSession)
        .filter(setup -> !Setup.pairwise().contains(setup));
  }

  /// The combinations of library and MQTT version that [CompatibilityTest] does not test over TCP
  /// with a clean session.
  static Stream<Setup> otherSetupsOverTcp() {
    return setupsOverTcp().filter(setup -> !Setup.pairwise().contains(setup));
  }

  /// With `-Drelais.test.broker=mosquitto`, the tests run against Debian's mosquitto.
  @BeforeAll
  static void start(@TempDir Path folder) {
    String passwords = folder.resolve("passwords").toString();
    if (System.getProperty("relais.test.broker", "").equals("mosquitto")) {
      Commands.run("mosquitto_passwd", "-c", "-b", passwords, USERNAME, PASSWORD);
      broker = Broker.mosquitto(folder, "password_file " + passwords);
    } else {
      Commands.run(
          RelaisProcess.command(List.of(), "passwd", "-c", "-b", passwords, USERNAME, PASSWORD)
              .toArray(String[]::new));
      broker = Broker.relais(folder, "authentication.password-file=" + passwords, "store=memory");
    }
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static RealClient connect(Setup setup) {
    return RealClient.connect(broker.options(setup));
  }

  private static List<byte[]> numbered(int count) {
    return IntStream.range(0, count).mapToObj(i -> String.valueOf(i).getBytes(UTF_8)).toList();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("setups")
  void payloads_arrive_byte_for_byte(Setup setup) {
    byte[] everyByte = new byte[256];
    for (int i = 0; i < everyByte.length; i++) {
      everyByte[i] = (byte) i;
    }
    byte[] large = new byte[100 * 1024];
    new Random(1).nextBytes(large);
    List<byte[]> payloads = List.of(new byte[0], everyByte, "grüße ✓".getBytes(UTF_8), large);
    String topic = uniqueName() + "/für";

    for (int qos = 0; qos <= 2; qos++) {
      try (RealClient subscriber = connect(setup);
          RealClient publisher = connect(setup)) {
        subscriber.subscribe(topic, qos);
        for (byte[] payload : payloads) {
          publisher.publish(topic, qos, payload);
          Message message = subscriber.nextMessage();
          assertThat(message.topic()).isEqualTo(topic);
          assertThat(message.payload()).isEqualTo(payload);
          assertThat(message.qos()).isEqualTo(qos);
          assertThat(message.retained()).isFalse();
        }
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("setups")
  void a_retained_message_reaches_later_subscribers_until_it_is_cleared(Setup setup) {
    String topic = uniqueName() + "/retained";
    try (RealClient publisher = connect(setup)) {
      publisher.publish(topic, 1, true, List.of("kept".getBytes(UTF_8)));

      try (RealClient later = connect(setup)) {
        later.subscribe(topic, 1);
        Message message = later.nextMessage();
        assertThat(message.text()).isEqualTo("kept");
        assertThat(message.retained()).isTrue();
      }

      publisher.publish(topic, 1, true, List.of(new byte[0]));
      try (RealClient latest = connect(setup)) {
        latest.subscribe(topic, 1);
        publisher.publish(topic, 1, "live".getBytes(UTF_8));
        assertThat(latest.nextMessage().text()).isEqualTo("live");
      }
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("setups")
  void a_will_arrives_after_a_lost_connection_but_not_after_a_clean_disconnect(Setup setup) {
    String topic = uniqueName() + "/will";
    try (RealClient watcher = connect(setup)) {
      watcher.subscribe(topic, 1);

      try (Cable cable = new Cable(_ -> broker.options(setup).ports().getFirst())) {
        List<Integer> ports = List.of(cable.port());
        ConnectOptions orderly =
            broker.options(setup).withPorts(ports).withWill(topic, "not wanted");
        try (RealClient leaving = RealClient.connect(orderly)) {
          leaving.subscribe(topic + "/other", 0);
        }
        ConnectOptions abrupt = broker.options(setup).withPorts(ports).withWill(topic, "gone");
        try (RealClient dying = RealClient.connect(abrupt)) {
          dying.subscribe(topic + "/other", 0);
          cable.cut();
          watcher.awaitPayload("gone");
        }
      }

      assertThat(watcher.events().payloads()).containsExactly("gone");
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("otherPersistentSetups")
  void a_persistent_session_gets_what_it_missed_in_order(Setup setup) {
    Observation seen = MessageFlows.observe(broker, setup, MessageFlows::offlineBacklog);

    assertThat(seen.isCorrect()).as(seen.description()).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("setupsOverTcp")
  void a_thousand_messages_of_qos_2_arrive_exactly_once_in_order(Setup setup) {
    String topic = uniqueName() + "/once";
    try (RealClient subscriber = connect(setup);
        RealClient publisher = connect(setup)) {
      subscriber.subscribe(topic, 2);

      publisher.publish(topic, 2, false, numbered(MANY));

      publisher.publish(topic, 2, bytes(String.valueOf(MANY)));
      subscriber.awaitMessages(MANY + 1);

      assertThat(subscriber.events().payloads()).isEqualTo(MessageFlows.numbers(MANY + 1));
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("otherSetupsOverTcp")
  void a_shared_subscription_spreads_messages_and_gives_each_to_one_member(Setup setup) {
    Observation seen = MessageFlows.observe(broker, setup, MessageFlows::sharedSubscription);

    assertThat(seen.isCorrect()).as(seen.description()).isTrue();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("setups")
  void a_wrong_password_is_refused_and_the_right_one_is_not(Setup setup) {
    ConnectOptions wrong = broker.options(setup).withLogin(USERNAME, "wrong");
    ConnectOptions right = broker.options(setup).withLogin(USERNAME, PASSWORD);

    ConnectRefusedException refused =
        catchThrowableOfType(
            ConnectRefusedException.class,
            () -> {
              try (RealClient client = RealClient.connect(wrong)) {
                client.publish(uniqueName(), 0, bytes("let me in"));
              }
            });

    assertThat(refused).as("the refusal of a wrong password").isNotNull();
    if (setup.version().isV5()) {
      assertThat(refused.code()).isEqualTo(0x86);
    } else {
      assertThat(refused.code()).isIn(4, 5);
    }
    try (RealClient client = RealClient.connect(right)) {
      client.publish(uniqueName(), 1, bytes("welcome"));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}

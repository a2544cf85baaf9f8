package io.relais.systemtests.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.relais.broker.count.Counter;
import io.relais.systemtests.EmbeddedRelais;
import io.relais.systemtests.clients.Certificates;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs each benchmark scenario for one second at a low rate, and checks that the report matches
/// what happened.
@Tag("tools")
class BenchTest {
  private static final EmbeddedRelais relais = EmbeddedRelais.start();

  @AfterAll
  static void end() {
    relais.close();
  }

  @ParameterizedTest
  @CsvSource({"0, 311", "1, 311", "2, 311", "0, 5", "1, 5", "2, 5"})
  void pairs_get_what_their_publisher_sends(int qos, String version) {
    Benched result = bench("p2p --clients 4 --rate 200 --duration 1s -q " + qos + " -V " + version);

    result
        .isClean()
        .has("scheduled", 200)
        .has("sent", 200)
        .has("expected", 200)
        .has("received", 200);
    result.has("acknowledged", qos == 0 ? 0 : 200).has("connectionsOpened", 8);
    assertThat(result.field("latencyMicros").get("count").longValue()).isEqualTo(200);
  }

  @Test
  void the_warm_up_is_sent_and_not_counted() {
    Benched result = bench("p2p --clients 3 --rate 100 --duration 1s --warm-up 1s -q 1");

    result
        .isClean()
        .has("scheduled", 100)
        .has("sent", 100)
        .has("received", 100)
        .has("expected", 100);
  }

  @Test
  void each_subscriber_of_a_fan_in_gets_all_messages() {
    Benched result = bench("fan-in --publishers 20 --subscribers 2 --rate 200 --duration 1s -q 1");

    result.isClean().has("sent", 200).has("acknowledged", 200).has("expected", 400);
    result.has("received", 400).has("connectionsOpened", 22);
  }

  @Test
  void a_fan_out_reaches_every_subscriber() {
    Benched result = bench("fan-out --subscribers 20 --rate 50 --duration 1s -q 2");

    result.isClean().has("publishers", 1).has("sent", 50).has("received", 1_000);
  }

  @ParameterizedTest
  @ValueSource(strings = {"311", "5"})
  void a_group_gets_each_message_once(String version) {
    Benched result =
        bench("shared --publishers 5 --subscribers 3 --rate 200 --duration 1s -q 1 -V " + version);

    result.isClean().has("sent", 200).has("expected", 200).has("received", 200);
  }

  @Test
  void large_payloads_arrive_whole() {
    Benched result = bench("p2p --clients 2 --rate 10 --duration 1s -q 1 -s 600000");

    result.isClean().has("sizeBytes", 600_000).has("received", 10);
  }

  @Test
  void a_publish_only_run_counts_acknowledged_messages() {
    long before = relais.count(Counter.PUBLISH_RECEIVED);

    Benched result = bench("pub --clients 4 --rate 200 --duration 1s -q 2 -V 5");

    result.isClean().has("sent", 200).has("acknowledged", 200).has("expected", 0);
    assertThat(relais.count(Counter.PUBLISH_RECEIVED) - before).isEqualTo(200);
  }

  @Test
  void a_subscribe_only_run_receives_messages_from_another_run() {
    long before = relais.count(Counter.SUBSCRIPTIONS_MADE);
    var subscriberRun =
        CompletableFuture.supplyAsync(
            () -> bench("sub --clients 2 --duration 4s -q 1 --topic elsewhere"));
    await().until(() -> relais.count(Counter.SUBSCRIPTIONS_MADE) >= before + 2);

    Benched sent = bench("pub --clients 1 --rate 50 --duration 1s -q 1 --topic elsewhere");
    Benched received = subscriberRun.join();

    sent.isClean().has("sent", 50);
    received.isClean().has("received", 100).has("expected", 100).has("scheduled", 0);
  }

  @Test
  void connections_are_opened_at_the_rate_and_held() {
    Benched result = bench("connect --clients 50 --rate 200 --duration 1s");

    result.isClean().has("connects", 50).has("connectionsOpened", 50).has("scheduled", 50);
    assertThat(result.field("connectMicros").get("count").longValue()).isEqualTo(50);
  }

  @Test
  void the_login_scenario_connects_and_disconnects() {
    Benched result = bench("login -u someone -P secret --rate 100 --duration 1s");

    result.isClean().has("scheduled", 100).has("connects", 100).has("connectionsOpened", 100);
    assertThat(result.field("connectMicros").get("count").longValue()).isEqualTo(100);
  }

  @Test
  void refused_logins_are_reported_as_errors_by_reason() {
    try (EmbeddedRelais strict = EmbeddedRelais.start("listeners.0.allow-anonymous=false")) {
      Benched result =
          Benched.run(
              strict.tcp(), "login -u someone -P wrong --rate 50 --duration 1s".split(" ", -1));

      result.exitsWith(1).has("connects", 0).has("connectionsFailed", 50);
      assertThat(result.field("errors").get("the server refused: NOT_AUTHORIZED")).isNotNull();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"311", "5"})
  void offline_sessions_get_all_messages_after_reconnecting(String version) {
    Benched result = bench("offline --clients 4 --rate 200 --duration 1s -V " + version);

    result.isClean().has("qos", 1).has("sent", 200).has("acknowledged", 200);
    result.has("expected", 200).has("received", 200);
    assertThat(result.field("drainMillis").isNumber()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"311", "5"})
  void each_new_connection_takes_over_its_client_id(String version) {
    Benched result = bench("takeover --clients 5 --rate 100 --duration 1s -V " + version);

    result.isClean().has("connects", 100).has("connectionsTakenOver", 95);
  }

  @Test
  void a_run_works_over_websocket() {
    Benched result =
        Benched.run(
            relais.webSocket(),
            "p2p --ws --clients 2 --rate 100 --duration 1s -q 1".split(" ", -1));

    result.isClean().has("sent", 100).has("received", 100);
  }

  @Test
  void a_run_works_over_tls_and_verifies_the_certificate(@TempDir Path folder) {
    Certificates certificates = Certificates.make(folder);
    String listener = "listeners.1.";
    try (EmbeddedRelais secure =
        EmbeddedRelais.start(
            listener + "transport=tls",
            listener + "tls.certificate=" + certificates.certificate(),
            listener + "tls.key=" + certificates.key())) {
      String load = "p2p --clients 2 --rate 100 --duration 1s -q 1 --cafile ";

      Benched result =
          Benched.run(secure.listener(1), (load + certificates.authority()).split(" ", -1));
      Benched distrusting =
          Benched.run(secure.listener(1), "connect --tls --clients 1 --duration 1s".split(" ", -1));

      result.isClean().has("received", 100);
      distrusting.exitsWith(1).has("connectionsFailed", 1);
    }
  }

  @Test
  void an_unreachable_server_fails_the_run() throws IOException {
    InetSocketAddress closedAddress;
    try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      closedAddress =
          new InetSocketAddress(InetAddress.getLoopbackAddress(), socket.getLocalPort());
    }

    Benched result = Benched.run(closedAddress, "p2p", "--clients", "2", "--duration", "1s");

    result.exitsWith(1).has("connectionsFailed", 4).has("sent", 0).has("received", 0);
    assertThat(result.field("errors").toString()).contains("connecting failed: ");
  }

  private static Benched bench(String words) {
    return Benched.run(relais.tcp(), words.split(" ", -1));
  }
}

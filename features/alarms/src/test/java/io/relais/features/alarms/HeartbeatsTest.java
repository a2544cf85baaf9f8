package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Channel;
import io.relais.runtime.ManualClock;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeartbeatsTest {
  private final ManualClock clock = new ManualClock();
  private final Map<String, Channel> channels = new TreeMap<>();
  private final List<String> requests = new ArrayList<>();
  private final Set<String> down = new HashSet<>();
  private final Set<String> referenced = new HashSet<>();
  private boolean isDeliveryBlocked;
  private Executor threads = Runnable::run;
  private boolean isWorking = true;
  private final Heartbeats heartbeats =
      new Heartbeats(
          clock,
          this::beat,
          task -> threads.execute(task),
          () -> referenced,
          () -> isDeliveryBlocked);

  private void beat(Channel channel) throws IOException {
    if (down.contains(channel.name())) {
      throw new IOException("503");
    }
    requests.add(String.valueOf(channel.name()));
  }

  private void add(String name, Channel.Kind type, String url) {
    channels.put(name, new Channel(name, type, url, "", null, "", "", false, false, null));
  }

  private void runFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      heartbeats.check(channels, isWorking);
      clock.advance(Duration.ofSeconds(1));
    }
  }

  @BeforeEach
  void addChannels() {
    add("kuma", Channel.Kind.HEARTBEAT, "http://127.0.0.1/a");
    add("chat", Channel.Kind.SLACK, "http://127.0.0.1/b");
  }

  @Test
  void a_heartbeat_is_sent_at_once_and_then_every_thirty_seconds() {
    runFor(60);
    assertThat(requests).containsExactly("kuma", "kuma");
    runFor(1);
    assertThat(requests).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "delivery", "secret"})
  void no_heartbeat_is_sent_while_an_alarm_would_not_arrive(String fault) {
    switch (fault) {
      case "node" -> isWorking = false;
      case "delivery" -> isDeliveryBlocked = true;
      default ->
          add("chat", Channel.Kind.SLACK, "$aes-gcm$" + "0".repeat(16) + "$" + "a".repeat(38));
    }
    runFor(100);
    assertThat(requests).isEmpty();

    isWorking = true;
    isDeliveryBlocked = false;
    addChannels();
    runFor(1);

    assertThat(requests).containsExactly("kuma");
  }

  @Test
  void repeated_failures_are_reported_and_stop_no_other_heartbeat() {
    add("other", Channel.Kind.HEARTBEAT, "http://127.0.0.1/c");
    down.add("kuma");

    runFor(60);
    assertThat(heartbeats.problems()).isEmpty();
    runFor(60);

    assertThat(heartbeats.problems()).isEqualTo(Map.of("kuma", "503"));
    assertThat(requests).hasSize(4).containsOnly("other");
    down.clear();
    runFor(2);
    assertThat(heartbeats.problems()).isEmpty();
  }

  @Test
  void a_slow_service_gets_one_request_at_a_time() {
    List<Runnable> waiting = new ArrayList<>();
    threads = waiting::add;

    runFor(100);

    assertThat(waiting).hasSize(1);
  }

  @Test
  void a_heartbeat_that_a_condition_names_is_reported_before_any_alarm() {
    referenced.add("kuma");

    runFor(1);

    assertThat(heartbeats.problems()).isEqualTo(Map.of("kuma", Heartbeats.CARRIES_NO_ALARMS));
  }
}

package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Alarm;
import io.relais.broker.control.TimeIds;
import io.relais.broker.view.ControlCharacterUse;
import io.relais.cluster.health.NodeProblem;
import io.relais.features.alarms.Thresholds.Cause;
import io.relais.node.loader.Configured;
import io.relais.runtime.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ThresholdsTest implements Alarms.Listener {
  private static final Path DATA = Path.of("data");
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final List<String> events = new ArrayList<>();
  private final ManualClock clock = new ManualClock();
  private final Alarms alarms = new Alarms("n1", clock::millis, new TimeIds("%019d", ""), this);
  private Thresholds thresholds = configured("connections-percent=90");
  private long total;

  private Thresholds configured(String keys) {
    return new Thresholds(Configured.load("alarms", keys).configuration().alarms(), alarms, clock);
  }

  @Override
  public void raised(Alarm alarm) {
    events.add("+" + alarm.name());
  }

  @Override
  public void cleared(Alarm alarm) {
    events.add("-" + alarm.name());
  }

  private void repeat(int seconds, Runnable measurement) {
    for (int i = 0; i < seconds; i++) {
      clock.advance(Duration.ofSeconds(1));
      measurement.run();
    }
  }

  private List<String> messages() {
    return alarms.active().stream().map(Alarm::message).toList();
  }

  @Test
  void an_alarm_begins_at_its_threshold_and_ends_a_tenth_below_it() {
    repeat(60, () -> thresholds.onConnections(89, 100));
    assertThat(events).isEmpty();

    repeat(3, () -> thresholds.onConnections(90, 100));
    repeat(60, () -> thresholds.onConnections(81, 100));
    assertThat(messages()).containsExactly("81 of 100 connections (limits.connections), 81%");

    repeat(10, () -> thresholds.onConnections(80, 100));
    assertThat(events).containsExactly("+connections-high", "-connections-high");
  }

  @Test
  void each_measurement_has_its_alarm() {
    repeat(120, this::measureWorstValues);

    assertThat(events)
        .containsExactlyInAnyOrder(
            "+memory-high",
            "+cpu-high",
            "+connections-high",
            "+disk-nearly-full",
            "+sync-slow",
            "+store-nearly-full",
            "+certificate-expires",
            "+connects-refused",
            "+messages-dropped",
            "+node-stalls");
  }

  @Test
  void a_threshold_of_zero_turns_its_alarm_off() {
    thresholds =
        configured(
            "heap-percent=0 disk-free-bytes=0 sync=0s connections-percent=0 store-percent=0"
                + " certificate=0s refused-connects=0 dropped-messages=0 stall=0s cpu-percent=0");

    repeat(120, this::measureWorstValues);

    assertThat(events).isEmpty();
  }

  private void measureWorstValues() {
    total += 100;
    thresholds.onHeap(100, 100);
    thresholds.onCpu(100);
    thresholds.onConnections(100, 100);
    thresholds.onDisk(DATA, 0, true);
    thresholds.onSyncs(total, total * SECOND, 0);
    thresholds.onStored(100, 100, "sessions", "limits.sessions");
    thresholds.onCertificate("tls", "CN=a", Instant.EPOCH, Instant.EPOCH, "renew it");
    thresholds.onRefusedLogins(total, List::of);
    thresholds.onDrops(total, List::of);
    thresholds.onBlocked("store", "the store", 60 * SECOND);
  }

  @Test
  void half_a_minute_of_full_load_raises_no_alarm() {
    repeat(30, () -> thresholds.onCpu(100));

    assertThat(events).isEmpty();
  }

  @Test
  void the_disk_alarm_stays_while_a_disk_is_unreadable_or_full_on_another_node() {
    thresholds.onDiskUnreadable(DATA, new IOException("gone"));
    assertThat(messages()).singleElement().asString().contains("cannot read the free space");

    repeat(20, () -> thresholds.onDisk(DATA, 1L << 40, true));
    assertThat(messages()).singleElement().asString().contains("Relais refuses messages");

    repeat(10, () -> thresholds.onDisk(DATA, 1L << 40, false));
    assertThat(events).containsExactly("+disk-nearly-full", "-disk-nearly-full");
  }

  @Test
  void the_full_disk_of_another_node_is_a_separate_alarm_that_ends_at_once() {
    thresholds.onDisk(DATA, 0, true);
    thresholds.onFullNodes(List.of(new NodeProblem(NodeProblem.Kind.FULL, "n2", "n2 is full")));
    assertThat(messages()).hasSize(2).contains("n2 is full");

    thresholds.onFullNodes(List.of());

    assertThat(messages()).singleElement().asString().contains("0 MiB free");
  }

  @Test
  void a_hanging_sync_raises_the_alarm_but_past_slow_syncs_do_not() {
    repeat(20, () -> thresholds.onSyncs(5, 50 * SECOND, 0));
    assertThat(events).isEmpty();

    repeat(10, () -> thresholds.onSyncs(5, 50 * SECOND, 2 * SECOND));
    assertThat(messages()).singleElement().asString().contains("2000 ms");
  }

  @Test
  void a_certificate_has_an_alarm_before_it_is_valid_and_from_two_weeks_before_it_expires() {
    Instant from = clock.instant().plus(Duration.ofDays(1));
    Instant until = from.plus(Duration.ofDays(90));
    List<String> seen = new ArrayList<>();

    for (int day : List.of(-1, 76, 77, 91)) {
      clock.set(from.plus(Duration.ofDays(day)));
      thresholds.onCertificate("tls", "CN=a", from, until, "renew it");
      seen.add(String.join("", messages()).replace("the certificate chain for CN=a ", ""));
    }

    assertThat(seen)
        .containsExactly(
            "is not valid before " + from + "; check the clock of this machine",
            "",
            "expires at " + until + "; renew it",
            "expired at " + until + "; renew it");
  }

  @Test
  void a_six_day_certificate_of_a_listener_has_an_alarm_only_in_its_last_quarter() {
    Instant from = clock.instant();
    List<Integer> seen = new ArrayList<>();

    for (int hour : List.of(0, 107, 109)) {
      clock.set(from.plus(Duration.ofHours(hour)));
      thresholds.onListenerCertificate("tls", "CN=a", from, from.plus(Duration.ofDays(6)));
      seen.add(messages().size());
    }

    assertThat(seen).containsExactly(0, 0, 1);
  }

  @Test
  void a_burst_of_drops_names_its_commonest_cause_and_counts_for_a_minute() {
    var slow = new Cause("slow", "queue-full");
    List<Cause> sample = List.of(new Cause("other", "too-large"), slow, slow);
    thresholds.onDrops(0, () -> sample);

    repeat(60, () -> thresholds.onDrops(600, () -> sample));
    assertThat(messages())
        .containsExactly(
            "600 messages were dropped in the last minute, but none in the last 59 s;"
                + " for example: queue-full, which affects the client 'slow'");

    repeat(30, () -> thresholds.onDrops(600, () -> sample));
    assertThat(events).containsExactly("+messages-dropped", "-messages-dropped");
  }

  @Test
  void control_characters_are_shown_as_escapes_for_an_hour() {
    var use = new ControlCharacterUse("meter\u0007", "a\r\n", 0);
    long hour = Duration.ofHours(1).toMillis();

    thresholds.onControlCharacters(use, hour - 1);
    assertThat(messages()).singleElement().asString().contains("'meter\\u0007'", "'a\\r\\n'");

    thresholds.onControlCharacters(use, hour);
    assertThat(messages()).isEmpty();
  }
}

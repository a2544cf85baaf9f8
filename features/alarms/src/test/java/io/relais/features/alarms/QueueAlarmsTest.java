package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.broker.settings.QueueFull;
import io.relais.features.alarms.QueueCapacity.TenantRoom;
import io.relais.node.feature.Trouble;
import io.relais.storage.StoreLimits;
import io.relais.storage.StoredQueue;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Each message has 1,000 bytes, and the store holds a million of them.
class QueueAlarmsTest {
  private static final long STORE_MESSAGES = 1_000_000;
  private static final long TENANT_MESSAGES = 1_000;

  private final QueueTrends trends = new QueueTrends();
  private final QueueAlarms alarms = new QueueAlarms();
  private int messagesMax = 100_000_000;
  private long bytesMax = 1L << 50;
  private @Nullable QueueFull policy;
  private long otherMessages;
  private long diskMessages = 100 * STORE_MESSAGES;
  private boolean evicts;
  private Duration elapsed = Duration.ZERO;

  private static StoredQueue queue(long id, String name, long messages) {
    return new StoredQueue(id, name, null, messages, messages * 1_000, 0, messages, true);
  }

  private static boolean hasTenant(StoredQueue queue) {
    return queue.name().startsWith("$tenant/");
  }

  private List<Trouble> check(int seconds, List<StoredQueue> queues) {
    elapsed = elapsed.plusSeconds(seconds);
    long stored = otherMessages + queues.stream().mapToLong(StoredQueue::messages).sum();
    long ofTenant =
        queues.stream().filter(QueueAlarmsTest::hasTenant).mapToLong(StoredQueue::messages).sum();
    var tenant = new TenantRoom("acme", Math.max(0, TENANT_MESSAGES - ofTenant) * 1_000, evicts);
    var store = new StoreLimits(messagesMax, bytesMax, policy == QueueFull.REJECT, 1, 1, 1, 1, 1);
    var limits =
        new QueueCapacity(
            policy == null ? store.withoutQueueLimits() : store,
            (Math.min(STORE_MESSAGES, diskMessages) - stored) * 1_000,
            (diskMessages - stored) * 1_000,
            messagesMax,
            bytesMax,
            queue -> hasTenant(queue) ? tenant : null);
    return alarms
        .choose(trends.see(queues.stream().map(limits::fillOf).toList(), elapsed.toMillis()))
        .stream()
        .map(due -> QueueAlarms.trouble(due, "plant/7", Instant.EPOCH.plus(elapsed)))
        .toList();
  }

  private String after(int seconds, long messages) {
    return after(seconds, "pump", messages);
  }

  private String after(int seconds, String name, long messages) {
    List<Trouble> troubles = check(seconds, List.of(queue(1, name, messages)));
    return troubles.isEmpty()
        ? ""
        : troubles.getFirst().kind().name() + ": " + troubles.getFirst().message();
  }

  @Test
  void an_abandoned_queue_is_reported_at_a_quarter_of_its_way_and_when_it_is_full() {
    assertThat(after(0, 100)).isEmpty();
    assertThat(after(1_998, 199_900)).isEmpty();

    assertThat(after(1, 200_000))
        .startsWith("queue-filling: the queue of the client 'pump' holds 200000 messages (191 MiB)")
        .contains("The oldest, on the topic 'plant/7', has waited for at least 33 minutes")
        .contains("full in 100 minutes (1970-01-01T02:13:19Z), at about 763 MiB");
    assertThat(after(5_999, 799_900)).startsWith("queue-filling");
    assertThat(after(1, 800_000)).startsWith("queue-full").contains("are refused");
  }

  @Test
  void a_paused_queue_gets_no_forecast_from_its_earlier_growth() {
    var limits = new QueueCapacity(StoreLimits.defaults(), 1 << 30, 1 << 30, 1, 1, _ -> null);
    var paused = new StoredQueue(1, "q", null, 500, 500_000, 0, 500, false);
    var _ = trends.see(List.of(limits.fillOf(queue(1, "q", 1))), 0);

    assertThat(trends.see(List.of(limits.fillOf(paused)), 1_000).getFirst().untilFull()).isNull();
  }

  @Test
  void the_room_that_was_lost_under_another_limit_is_no_part_of_a_forecast() {
    for (int minute = 0; minute < 10; minute++) {
      otherMessages += 1_000;
      assertThat(after(60, 600 + minute)).isEmpty();
    }
    policy = QueueFull.REJECT;
    messagesMax = 1_000;

    assertThat(after(60, 610)).contains("full in 6 hours (1970-01-01T06:41:00Z)");
  }

  @Test
  void an_alarm_does_not_flap_at_its_threshold() {
    assertThat(after(1, 800_000)).startsWith("queue-full");
    assertThat(after(1, 799_000)).startsWith("queue-full");
    assertThat(after(1, 700_000)).startsWith("queue-filling").contains("not growing");
    assertThat(after(1, 190_000)).startsWith("queue-filling");
    assertThat(after(1, 170_000)).isEmpty();
    assertThat(after(1, 190_000)).isEmpty();
  }

  @Test
  void without_a_policy_the_limits_of_a_queue_are_only_thresholds() {
    messagesMax = 1_000;
    assertThat(after(1, 999)).isEmpty();
    assertThat(after(1, 1_000)).startsWith("queue-filling").contains("at about 763 MiB");
    assertThat(after(1, 5_000)).startsWith("queue-filling");

    messagesMax = 100_000;
    assertThat(after(1, 5_000)).isEmpty();
    bytesMax = 5_000_000;
    assertThat(check(1, List.of(queue(1, "pump", 6_000))))
        .map(trouble -> trouble.subject() + " " + trouble.value() + " " + trouble.threshold())
        .containsExactly("pump 6000.0 5000.0");
  }

  @Test
  void with_a_policy_the_alarm_begins_at_half_of_the_limit_and_names_the_effect() {
    messagesMax = 1_000;
    policy = QueueFull.REJECT;
    assertThat(after(1, 499)).isEmpty();
    assertThat(after(1, 500)).contains("(limits.queue-messages), and then refuses publishers");
    assertThat(after(1, 1_000)).startsWith("queue-full");

    policy = QueueFull.DROP_OLDEST;
    assertThat(after(1, 1_000)).startsWith("queue-filling").contains("drops its oldest messages");
  }

  @Test
  void the_queue_of_a_tenant_is_measured_against_the_limit_of_the_tenant() {
    assertThat(after(1, "$tenant/acme/a", 249)).isEmpty();
    assertThat(after(1, "$tenant/acme/a", 250)).contains("tenants.acme.stored-bytes");
    assertThat(after(1, "$tenant/acme/a", 1_000)).startsWith("queue-full");

    evicts = true;
    assertThat(after(1, "$tenant/acme/a", 1_000)).contains("drops its oldest messages");
  }

  @Test
  void drop_oldest_refuses_publishers_only_when_the_disk_is_short() {
    policy = QueueFull.DROP_OLDEST;
    assertThat(after(1, 900_000)).startsWith("queue-filling").contains("limits.store-bytes");
    assertThat(after(1, 1_000_000)).startsWith("queue-filling").contains("The queue is full");

    diskMessages = 1_200_000;
    assertThat(after(1, 1_000_000)).startsWith("queue-full");
  }

  @Test
  void the_forecast_counts_what_others_take_from_the_room() {
    after(0, 200_000);
    for (int second = 1; second < 60; second++) {
      otherMessages += 2_100;
      after(1, 200_000);
    }
    otherMessages += 2_100;

    assertThat(after(1, 201_000)).contains("will be full in 5 minutes");
  }

  @Test
  void a_single_step_of_the_room_is_not_extrapolated() {
    messagesMax = 1_000;
    after(0, 1_000);
    diskMessages = 127_500;
    after(30, 1_500);

    assertThat(after(30, 2_000)).contains("will be full in 100 minutes");
  }

  @Test
  void the_size_of_a_full_queue_never_exceeds_its_size_when_full() {
    var limits = new QueueCapacity(StoreLimits.defaults(), 1_000, 1_000, 1, 1, _ -> null);

    assertThat(limits.fillOf(queue(1, "q", 500)).fullBytes()).isEqualTo(500_000);
  }

  @Test
  void the_forecast_follows_a_slow_device_and_a_sudden_flood() {
    for (int hour = 0; hour < 72; hour++) {
      after(3_600, 797_000 + hour);
    }
    assertThat(after(3_600, 797_072)).contains("will be full in 122 days");

    for (int second = 1; second <= 120; second++) {
      after(1, 797_072 + 10L * second);
    }
    assertThat(after(1, 798_282)).contains("will be full in 171 seconds");
  }

  @Test
  void a_crowd_of_long_queues_has_a_few_steady_alarms_and_hides_no_other_tenant() {
    messagesMax = 500;
    List<StoredQueue> queues = new ArrayList<>();
    IntStream.range(0, 50).forEach(i -> queues.add(queue(i, "c" + i, 2_000 - i)));
    queues.add(queue(50, "$tenant/acme/a", 250));
    List<@Nullable String> before = new ArrayList<>();
    check(1, queues).forEach(trouble -> before.add(trouble.subject()));

    queues.set(49, queue(49, "c49", 3_000));

    assertThat(before).hasSize(QueueAlarms.ALARMS_MAX + 1).contains("c0", "$tenant/acme/a");
    assertThat(check(1, queues)).map(Trouble::subject).containsExactlyElementsOf(before);
  }

  @Test
  void a_paused_queue_has_no_alarm_because_it_refuses_nobody() {
    var paused = new StoredQueue(1, "pump", null, 900_000, 900_000_000, 0, 900_000, false);

    assertThat(check(1, List.of(paused))).isEmpty();
  }

  @Test
  void a_hostile_client_id_is_shortened_and_escaped() {
    Trouble trouble = check(1, List.of(queue(7, "a\n" + "b".repeat(60_000), 800_000))).getFirst();

    assertThat(trouble.subject()).startsWith("'a\\nb").endsWith("' #7").hasSizeLessThan(250);
    assertThat(trouble.message()).doesNotContain("\n").hasSizeLessThan(700);
  }

  @Test
  void the_alarm_of_a_bridge_names_the_bridge_and_how_to_find_its_problem() {
    assertThat(after(1, "$bridge/cloud~2", 200_000))
        .startsWith("queue-filling: the backlog of the bridge 'cloud' holds 200000 messages")
        .contains("'relais ctl bridges'")
        .doesNotContain("consumer");
    assertThat(after(1, "$bridge/cloud~2", 800_000)).startsWith("queue-full: the backlog of");
  }

  @Test
  void a_crowd_of_longer_queues_does_not_hide_a_bridge() {
    messagesMax = 500;
    List<StoredQueue> queues = new ArrayList<>();
    IntStream.range(0, 50).forEach(i -> queues.add(queue(i, "c" + i, 2_000)));
    queues.add(queue(50, "$bridge/cloud", 500));
    var limits = new QueueCapacity(StoreLimits.defaults(), 1 << 20, 1 << 20, 1, 1, _ -> null);

    assertThat(check(1, queues)).map(Trouble::subject).contains("$bridge/cloud");
    assertThat(limits.fillOf(queues.getLast()).urgency())
        .isGreaterThan(limits.fillOf(queue(0, "full", 900_000)).urgency());
  }
}

package io.relais.features.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.api.Channel;
import io.relais.node.feature.MemoryDocuments;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class NotificationQueueTest {
  private static final Channel PHONE =
      new Channel("phone", Channel.Kind.MQTT, "", "a", null, "", "", false, false, null);

  private final MemoryDocuments store = new MemoryDocuments();
  private final List<String> arrived = new ArrayList<>();
  private final List<Instant> attempts = new ArrayList<>();
  private NotificationQueue queue = start();
  private @Nullable IOException failure;

  private NotificationQueue start() {
    return new NotificationQueue(
        store, store.clock, (_, message) -> receive(message.text()), Runnable::run);
  }

  private Notification.@Nullable Partial receive(String text) throws IOException {
    attempts.add(store.clock.instant());
    if (failure != null) {
      throw failure;
    }
    if (text.contains("spam")) {
      throw NotificationException.ofSmtp(554, false, "554 rejected");
    }
    text.lines().forEach(line -> arrived.add(line.replaceFirst(" \\(.* ago\\)", "")));
    return null;
  }

  private void add(String... texts) {
    for (String text : texts) {
      store.clock.advance(Duration.ofMillis(1));
      queue.add("phone", text, "title", Notification.Priority.HIGH, text);
    }
  }

  private void runFor(int seconds) {
    for (int i = 0; i < seconds; i++) {
      step(Duration.ofSeconds(1));
    }
  }

  private void step(Duration time) {
    store.clock.advance(time);
    queue.send(Map.of("phone", PHONE), Set.of());
    queue.settle();
  }

  @Test
  void a_refused_text_is_retried_rarely_and_dropped_when_a_later_text_is_accepted() {
    add("spam");
    runFor(3_600);
    assertThat(attempts).hasSizeBetween(2, 8);
    assertThat(queue.problems()).containsEntry("phone", "554 rejected");

    add("freezer");
    runFor(15);

    assertThat(arrived).containsExactly("freezer");
    assertThat(queue.isIdle()).isTrue();
    assertThat(queue.dropped()).isOne();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 9, 20})
  void a_refused_text_does_not_cause_other_texts_in_its_message_to_be_dropped(int position) {
    List<String> good = IntStream.range(0, 20).mapToObj(i -> "alarm " + i).toList();
    List<String> all = new ArrayList<>(good);
    all.add(position, "spam");
    all.forEach(this::add);

    runFor(600);

    assertThat(arrived).isEqualTo(good);
  }

  @Test
  void a_text_that_reaches_only_some_addresses_counts_as_dropped() {
    queue =
        new NotificationQueue(
            store,
            store.clock,
            (_, _) -> new Notification.Partial("bob is refused", List.of("bob"), List.of()),
            Runnable::run);
    add("a", "b");

    runFor(2);

    assertThat(store.texts("notifications")).isEmpty();
    assertThat(queue.problems()).containsEntry("phone", "bob is refused");
    assertThat(queue.isBlocked()).isFalse();
    assertThat(queue.dropped()).isEqualTo(2);
  }

  @Test
  void a_channel_that_refuses_everything_loses_nothing() {
    failure = NotificationException.ofHttp(403, Duration.ZERO, "forbidden");
    add("a", "b", "c");
    runFor(3_600);
    assertThat(queue.isBlocked()).isTrue();

    failure = null;
    runFor(3_610);

    assertThat(arrived).containsExactly("a", "b", "c");
  }

  @Test
  void new_alarms_do_not_hasten_the_next_login_with_a_wrong_password() {
    failure = NotificationException.ofSmtp(535, true, "535 not accepted");

    for (int minute = 0; minute < 60; minute++) {
      add("swings");
      runFor(60);
    }

    assertThat(attempts).hasSizeBetween(3, 4);
  }

  @ParameterizedTest
  @CsvSource({"429, 300, 300", "503, 120, 120", "429, 0, 60", "429, 999999999, 3600"})
  void the_retry_waits_for_the_pause_that_the_service_requests(
      int status, long retryAfterSeconds, int seconds) {
    failure = NotificationException.ofHttp(status, Duration.ofSeconds(retryAfterSeconds), "later");
    add("freezer");
    runFor(seconds);
    assertThat(attempts).hasSize(1);

    failure = null;
    runFor(1);

    assertThat(arrived).containsExactly("freezer");
  }

  @Test
  void a_corrected_channel_does_not_wait_for_a_server_that_hangs() {
    List<Runnable> tasks = new ArrayList<>();
    queue =
        new NotificationQueue(
            store, store.clock, (_, message) -> receive(message.text()), tasks::add);
    var wrong = new Channel("phone", Channel.Kind.MQTT, "", "b", null, "", "", false, false, null);
    add("freezer");
    queue.send(Map.of("phone", wrong), Set.of());

    runFor(1);
    tasks.forEach(Runnable::run);

    assertThat(tasks).hasSize(2);
    assertThat(arrived).containsExactly("freezer");
  }

  @Test
  void a_week_of_faults_and_restarts_loses_no_alarm_and_repeats_none() {
    var random = new Random(Long.getLong("relais.seed", 1));
    List<IOException> faults =
        List.of(
            new IOException("nothing is listening there"),
            NotificationException.ofHttp(429, Duration.ofMinutes(5), "too many"),
            NotificationException.ofHttp(502, Duration.ZERO, "bad gateway"),
            NotificationException.ofSmtp(451, false, "greylisted"),
            NotificationException.ofSmtp(535, true, "not accepted"));
    List<String> good = new ArrayList<>();

    for (int minute = 0; minute < 7 * 24 * 60; minute++) {
      switch (random.nextInt(200)) {
        case 0 -> queue = start();
        case 1, 2 -> failure = faults.get(random.nextInt(faults.size()));
        case 3, 4, 5 -> failure = null;
        case 6 -> add("spam " + minute);
        case 7, 8, 9, 10, 11, 12 -> {
          good.add("alarm " + minute);
          add(good.getLast());
        }
        default -> {}
      }
      step(Duration.ofMinutes(1));
    }
    failure = null;
    runFor(2 * 3_600);

    assertThat(arrived).isEqualTo(good);
  }

  @ParameterizedTest
  @CsvSource({"'Ann <ann@example.org>, bo@example.org', 1", "joann@example.org, 0"})
  void a_retry_goes_only_to_an_address_that_the_channel_still_lists(String listed, int retries) {
    queue =
        new NotificationQueue(
            store,
            store.clock,
            (_, message) ->
                message.recipient() == null
                    ? new Notification.Partial("451", List.of(), List.of("ann@example.org"))
                    : receive(message.text()),
            Runnable::run);
    var channel =
        new Channel("phone", Channel.Kind.EMAIL, "", listed, null, "", "", false, false, null);
    add("freezer");

    for (int minute = 0; minute < 10; minute++) {
      store.clock.advance(Duration.ofMinutes(1));
      queue.send(Map.of("phone", channel), Set.of());
      queue.settle();
    }

    assertThat(arrived).hasSize(retries);
  }

  @Test
  void a_greylisted_address_gets_the_message_later_without_delaying_other_addresses() {
    List<String> others = new ArrayList<>();
    queue =
        new NotificationQueue(
            store,
            store.clock,
            (_, message) -> {
              if (message.recipient() != null) {
                return receive(message.text());
              }
              others.add(message.text());
              return new Notification.Partial("451", List.of(), List.of("a"));
            },
            Runnable::run);
    failure = NotificationException.ofSmtp(451, false, "greylisted");
    add("first");
    runFor(5);
    add("second");
    runFor(5);
    assertThat(queue.problems()).containsEntry("phone", "greylisted");
    assertThat(others).hasSize(2);

    failure = null;
    runFor(60);

    assertThat(arrived).containsExactly("first", "second").isEqualTo(others);
    assertThat(queue.dropped()).isZero();
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 429})
  void a_service_that_may_ban_clients_is_retried_rarely(int status) {
    failure = NotificationException.ofHttp(status, Duration.ZERO, "forbidden");
    IntStream.range(0, 12).forEach(i -> add("alarm " + i));

    runFor(3_600);

    assertThat(attempts).hasSizeBetween(5, 10);
  }

  @Test
  void a_message_lists_new_alarms_before_back_to_normal_notices() {
    queue.addEnd("phone", "a", "title", "back to normal", Duration.ZERO);
    add("freezer");
    runFor(1);

    assertThat(arrived).containsExactly("freezer", "back to normal");
  }
}

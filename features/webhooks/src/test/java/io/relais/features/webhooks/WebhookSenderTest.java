package io.relais.features.webhooks;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.node.config.WebhookEvent;
import io.relais.runtime.ManualClock;
import io.relais.runtime.Worker;
import io.relais.spi.Sink;
import io.relais.spi.toolkit.Bisector;
import io.relais.storage.Message;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests a [WebhookSender] with events that are numbers. The server refuses negative numbers,
/// unless a test says otherwise.
class WebhookSenderTest {
  private static final int QUEUE_EVENTS = 1_000;

  private final ManualClock clock = new ManualClock();
  private final FakeBacklog backlog = new FakeBacklog();
  private EventQueue queue = new EventQueue(backlog);
  private final WebhookSender.Tally tally = new WebhookSender.Tally(backlog, clock);
  private final List<List<Integer>> requests = new ArrayList<>();
  private final List<Integer> accepted = new ArrayList<>();
  private ToIntFunction<List<Integer>> status =
      events -> events.stream().anyMatch(n -> n < 0) ? 400 : 204;
  private Duration retryAfter = Duration.ZERO;
  private WebhookSender sender = sender(0);

  private WebhookSender sender(int attempts) {
    Duration second = Duration.ofSeconds(1);
    var settings =
        new WebhookSettings(
            "w",
            URI.create("http://localhost"),
            List.of(),
            List.of(),
            List.of(),
            100,
            second,
            QUEUE_EVENTS,
            second,
            attempts,
            second,
            null,
            WebhookScope.WHOLE_BROKER);
    return new WebhookSender(settings, queue, tally, this::post, clock);
  }

  private Bisector.Outcome post(List<Occurrence> events) throws IOException {
    List<Integer> numbers =
        events.stream().map(event -> Integer.valueOf(event.message.topic())).toList();
    requests.add(numbers);
    int code = status.applyAsInt(numbers);
    if (code == 400 || code == 413) {
      return new Bisector.Refused(
          "status " + code, code == 413 ? Bisector.Fault.SIZE : Bisector.Fault.SOME_ITEMS);
    }
    if (code == 403) {
      return new Bisector.Refused("status 403", Bisector.Fault.PERMISSION);
    }
    if (code == 429) {
      throw new Sink.TryLater("status 429", retryAfter);
    }
    if (code != 204) {
      throw new IOException("status " + code);
    }
    accepted.addAll(numbers);
    return Bisector.Stored.ALL;
  }

  private void offer(int from, int below) {
    for (int n = from; n < below; n++) {
      var event =
          new Occurrence(
              WebhookEvent.MESSAGE_PUBLISHED,
              List.of(),
              WebhookScope.WHOLE_BROKER,
              Message.of("" + n, new byte[0], 0, false),
              0);
      assertThat(queue.offer(event, QUEUE_EVENTS)).isTrue();
    }
  }

  private void store(int from, int below) {
    IntStream.range(from, below).forEach(n -> backlog.add("" + n));
  }

  private void restart() {
    queue = new EventQueue(backlog);
    sender = sender(0);
  }

  private void runTwoMinutes() throws InterruptedException {
    for (int i = 0; i < 1_200; i++) {
      sender.step();
      clock.advance(Duration.ofMillis(100));
    }
  }

  private List<String> failures() {
    return tally.failures.last().stream()
        .map(last -> last.topic() + " " + last.reason() + ": " + last.detail())
        .toList();
  }

  private List<String> setAside() {
    return backlog.setAside.stream()
        .map(event -> event.message().topic() + ": " + event.reason())
        .toList();
  }

  private static List<Integer> numbers(int below) {
    return IntStream.range(0, below).boxed().toList();
  }

  @Test
  void a_batch_is_sent_when_it_is_full_or_its_delay_has_passed() throws Exception {
    assertThat(sender.step()).isEqualTo(Worker.UNTIL_WOKEN);
    offer(0, 99);
    assertThat(sender.step()).isEqualTo(Duration.ofSeconds(1));
    offer(99, 100);
    sender.step();
    offer(100, 101);
    clock.advance(sender.step());
    assertThat(requests).containsExactly(numbers(100));
    sender.step();
    assertThat(accepted).isEqualTo(numbers(101));
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 413})
  void a_refused_event_is_set_aside_and_the_others_arrive_once(int code) throws Exception {
    status = events -> events.contains(-1) ? code : 204;
    offer(0, 450);
    offer(-1, 0);
    offer(450, 999);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(999));
    assertThat(tally.sent).hasValue(999);
    assertThat(failures()).containsExactly("-1 refused: status " + code);
    assertThat(setAside()).containsExactly("-1: status " + code);
    assertThat(tally.failures.skip(1)).isFalse();
  }

  @Test
  void events_wait_while_everything_is_refused() throws Exception {
    status = _ -> 400;
    offer(0, 230);
    runTwoMinutes();
    assertThat(sender.problem()).isEqualTo("status 400");
    status = _ -> 204;
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(230));
    assertThat(sender.problem()).isNull();
  }

  @Test
  void a_good_event_is_found_behind_more_than_a_batch_of_bad_ones() throws Exception {
    offer(-210, 5);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(5));
    assertThat(setAside()).hasSize(210);
    assertThat(queue.size()).isZero();
  }

  @Test
  void a_queue_full_of_refused_events_makes_room() throws Exception {
    offer(-QUEUE_EVENTS, 0);
    runTwoMinutes();
    assertThat(setAside()).hasSize(101);
    offer(0, 1);
    runTwoMinutes();
    assertThat(accepted).containsExactly(0);
    assertThat(setAside()).hasSize(QUEUE_EVENTS);
  }

  @Test
  void a_skip_sets_aside_the_event_that_fails_the_batch_but_nothing_in_a_later_outage()
      throws Exception {
    status = events -> events.contains(-1) ? 500 : 204;
    offer(0, 2);
    offer(-1, 0);
    offer(2, 3);
    runTwoMinutes();
    assertThat(tally.failures.skip(5)).isTrue();
    runTwoMinutes();
    offer(-1, 0);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(3));
    assertThat(failures()).containsExactly("-1 skipped: status 500");
    assertThat(setAside()).containsExactly("-1: status 500");
    assertThat(tally.failed).as("nothing is dropped").hasValue(0);
  }

  @Test
  void the_accepted_parts_of_a_batch_are_not_resent() throws Exception {
    status =
        events -> {
          if (events.size() > 10) {
            return 413;
          }
          return requests.size() == 4 ? 429 : 204;
        };
    offer(0, 40);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(40));
    assertThat(tally.sent).hasValue(40);
    assertThat(tally.retries).hasValue(1);
  }

  @Test
  void a_batch_is_set_aside_when_its_attempts_are_used_up() throws Exception {
    sender = sender(3);
    status = events -> requests.size() <= 2 || events.contains(1) ? 503 : 204;
    for (int n = 0; n < 3; n++) {
      offer(n, n + 1);
      runTwoMinutes();
    }
    assertThat(accepted).containsExactly(0, 2);
    assertThat(tally.retries).hasValue(4);
    assertThat(String.valueOf(tally.lastError)).contains("status 503, after 3 attempts");
    assertThat(setAside()).containsExactly("1: status 503, after 3 attempts");
  }

  @Test
  void with_one_attempt_a_refused_event_is_not_sent_again() throws Exception {
    sender = sender(1);
    offer(-1, 0);
    runTwoMinutes();
    assertThat(requests).hasSize(1);
    assertThat(setAside()).hasSize(1);
    assertThat(tally.retries).hasValue(0);
  }

  @Test
  void new_settings_do_not_resend_events_that_overtook_refused_events() throws Exception {
    offer(-100, 101);
    for (int i = 0; i < 3; i++) {
      sender.step();
      clock.advance(Duration.ofSeconds(1));
    }
    assertThat(accepted).isEqualTo(numbers(100));
    sender = sender(0);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(101));
    assertThat(setAside()).hasSize(100);
  }

  @Test
  void new_settings_lose_nothing_if_the_newest_event_has_overtaken_a_refused_one()
      throws Exception {
    ToIntFunction<List<Integer>> working = status;
    offer(-100, 0);
    runTwoMinutes();
    status = events -> accepted.isEmpty() ? working.applyAsInt(events) : 503;
    offer(0, 1);
    runTwoMinutes();
    assertThat(accepted).containsExactly(0);

    status = working;
    sender = sender(0);
    runTwoMinutes();
    offer(1, 3);
    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(3));
    assertThat(tally.sent).hasValue(3);
    assertThat(setAside()).hasSize(100).allMatch(event -> event.endsWith("status 400"));
  }

  @Test
  void the_retry_waits_for_the_pause_that_the_service_requests() throws Exception {
    status = _ -> requests.size() == 1 ? 429 : 204;
    retryAfter = Duration.ofMinutes(3);
    offer(0, 1);

    runTwoMinutes();
    assertThat(requests).hasSize(1);
    runTwoMinutes();

    assertThat(accepted).containsExactly(0);
  }

  @Test
  void a_wrong_token_costs_few_requests_and_no_event() throws Exception {
    status = _ -> 403;
    for (int n = 0; n < 240; n++) {
      offer(n, n + 1);
      sender.step();
      clock.advance(Duration.ofMillis(100));
    }
    assertThat(requests).hasSizeLessThan(20);
    assertThat(sender.problem()).isEqualTo("status 403");

    status = _ -> 204;
    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(240));
  }

  @Test
  void an_internal_error_costs_one_event() throws Exception {
    status =
        events -> {
          if (events.contains(-1)) {
            throw new IllegalStateException("planted");
          }
          return 204;
        };
    offer(-1, 2);
    runTwoMinutes();
    assertThat(accepted).isEqualTo(numbers(2));
    assertThat(setAside()).hasSize(1);
  }

  @Test
  void stored_messages_outlast_an_outage_and_a_restart_beyond_the_size_of_the_queue()
      throws Exception {
    status = events -> events.contains(300) ? 503 : 204;
    store(0, 5 * QUEUE_EVENTS);
    runTwoMinutes();
    assertThat(backlog.finishedBelow).isEqualTo(300);

    status = _ -> 204;
    restart();
    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(5 * QUEUE_EVENTS));
    assertThat(backlog.finishedBelow).isEqualTo(5 * QUEUE_EVENTS);
  }

  @Test
  void stored_messages_and_events_in_memory_keep_their_order() throws Exception {
    for (int n = 0; n < 300; n += 10) {
      offer(n, n + 3);
      store(n + 3, n + 10);
    }

    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(300));
  }

  @Test
  void stored_messages_wait_while_everything_is_refused_and_the_queue_is_full() throws Exception {
    status = _ -> 400;
    store(0, 2 * QUEUE_EVENTS);
    offer(-QUEUE_EVENTS, 0);
    runTwoMinutes();
    assertThat(backlog.finishedBelow).isZero();

    status = _ -> 204;
    runTwoMinutes();

    assertThat(accepted).containsSequence(numbers(2 * QUEUE_EVENTS));
  }

  @Test
  void a_good_message_is_found_behind_more_refused_ones_than_the_queue_holds() throws Exception {
    store(-2 * QUEUE_EVENTS, 5);

    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(5));
    assertThat(setAside()).hasSize(2 * QUEUE_EVENTS);
    assertThat(backlog.finishedBelow).isEqualTo(2 * QUEUE_EVENTS + 5);
  }

  @Test
  void a_stored_message_waits_until_it_is_set_aside_also_across_new_settings() throws Exception {
    backlog.hasRoom = false;
    store(-1, 2);
    runTwoMinutes();
    store(2, 3);
    sender = sender(0);
    runTwoMinutes();
    assertThat(backlog.finishedBelow).isZero();
    assertThat(sender.problem()).isEqualTo("no room");
    assertThat(tally.failures.skipObstacle()).isEqualTo("no room");

    backlog.hasRoom = true;
    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(3));
    assertThat(setAside()).containsExactly("-1: status 400");
    assertThat(backlog.finishedBelow).isEqualTo(4);
    assertThat(sender.problem()).isNull();
  }

  @Test
  void an_event_in_memory_that_cannot_be_set_aside_is_dropped_and_blocks_nothing()
      throws Exception {
    backlog.hasRoom = false;
    offer(-1, 2);
    runTwoMinutes();
    offer(2, 3);
    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(3));
    assertThat(tally.refused).hasValue(1);
    assertThat(tally.failed).hasValue(0);
    assertThat(sender.problem()).isNull();
  }

  @Test
  void the_accepted_parts_of_a_stored_batch_are_not_resent() throws Exception {
    status = events -> events.size() > 10 ? 413 : requests.size() == 4 ? 429 : 204;
    store(0, 40);

    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(40));
  }

  @Test
  void a_node_that_becomes_the_leader_again_skips_what_another_node_has_sent() throws Exception {
    status = _ -> 503;
    store(0, 10);
    runTwoMinutes();
    backlog.isOnDuty = false;
    status = _ -> 204;
    runTwoMinutes();
    assertThat(accepted).isEmpty();
    assertThat(sender.problem()).isNull();

    backlog.finishedBelow = 8;
    backlog.isOnDuty = true;
    runTwoMinutes();

    assertThat(accepted).containsExactly(8, 9);
  }

  @Test
  void neither_a_failed_read_nor_an_internal_error_costs_a_stored_message() throws Exception {
    store(0, 3);
    backlog.isReadable = false;
    runTwoMinutes();
    backlog.isReadable = true;
    status =
        _ -> {
          if (requests.size() == 1) {
            throw new IllegalStateException("planted");
          }
          return 204;
        };

    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(3));
  }

  @Test
  void a_slow_service_gets_batches_that_fit_into_the_timeout() throws Exception {
    status =
        events -> {
          clock.advance(Duration.ofMillis(Math.min(5_000, 60L * events.size())));
          return 60 * events.size() > 5_000 ? 504 : 204;
        };
    offer(0, 400);

    runTwoMinutes();

    assertThat(accepted).isEqualTo(numbers(400));
    assertThat(tally.retries).hasValue(1);
  }

  @Test
  void a_service_that_often_fails_at_once_keeps_getting_full_batches() throws Exception {
    status = _ -> requests.size() % 2 == 0 ? 204 : 503;
    offer(0, 900);

    runTwoMinutes();

    assertThat(requests).hasSize(18).allSatisfy(events -> assertThat(events).hasSize(100));
  }
}

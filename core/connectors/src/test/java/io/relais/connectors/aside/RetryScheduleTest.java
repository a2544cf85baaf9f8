package io.relais.connectors.aside;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.ManualClock;
import io.relais.storage.SetAsideList;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/// Tests a [RetrySchedule] with a list of IDs, and a server that refuses or fails at some of them.
class RetryScheduleTest {
  private final ManualClock clock = new ManualClock();
  private final TreeSet<Long> ids = new TreeSet<>();
  private final List<Long> accepted = new ArrayList<>();
  private final List<Integer> attempts = new ArrayList<>();
  private RetrySchedule schedule = schedule(true);
  private SetAsideList.Request request = SetAsideList.Request.NONE;
  private LongPredicate refuses = _ -> true;
  private LongPredicate failsAt = _ -> false;
  private long next = 1;

  private RetrySchedule schedule(boolean isAutomatic) {
    var random = new SplittableRandom(Long.getLong("relais.seed", 1));
    return new RetrySchedule(clock, random, isAutomatic, 5_000);
  }

  private void add(int count) {
    LongStream.range(next, next + count).forEach(ids::add);
    next += count;
  }

  private void requestAll() {
    request = new SetAsideList.Request(request.number() + 1, 0, next);
  }

  private void run(Duration time) {
    for (long second = 0; second < time.toSeconds(); second++) {
      boolean isDue = true;
      while (isDue) {
        isDue = step();
      }
      clock.advance(Duration.ofSeconds(1));
    }
  }

  private boolean step() {
    long first = ids.isEmpty() ? next : ids.first();
    RetrySchedule.Step step =
        schedule.next(new SetAsideList("sink/s", "", first, next, ids.size(), 0, "", request));
    if (step == null) {
      return false;
    }
    List<Long> page = ids.subSet(step.from(), step.below()).stream().limit(step.items()).toList();
    long below = page.isEmpty() ? step.below() : page.getLast() + 1;
    if (page.isEmpty()) {
      schedule.onEnd(step);
    } else if (page.stream().noneMatch(failsAt::test)) {
      List<Long> taken = page.stream().filter(id -> !refuses.test(id)).toList();
      taken.forEach(ids::remove);
      accepted.addAll(taken);
      schedule.onAnswer(step, below, !taken.isEmpty(), taken.size() < page.size());
    } else if (page.size() == 1) {
      schedule.onFailureOfOne(step, below);
    } else {
      schedule.onFailure(page.size());
      below = step.from();
    }
    attempts.add(page.size());
    if (step.purpose() == RetrySchedule.Purpose.REQUESTED) {
      request = new SetAsideList.Request(request.number(), below, request.below());
    }
    return true;
  }

  @Test
  void a_long_list_that_stays_refused_costs_about_one_small_sample_per_minute() {
    add(1_000_000);

    run(Duration.ofHours(1));

    assertThat(attempts).hasSizeBetween(60, 130).allMatch(size -> size <= 8);
  }

  @Test
  void after_a_repair_the_list_drains_within_a_minute_in_order_and_in_growing_batches() {
    add(100_000);
    run(Duration.ofHours(1));
    attempts.clear();

    refuses = _ -> false;
    run(Duration.ofSeconds(61));

    assertThat(ids).isEmpty();
    assertThat(accepted.subList(8, accepted.size())).isSorted();
    assertThat(attempts).hasSizeLessThan(35);
  }

  @Test
  void repaired_messages_are_found_behind_many_that_stay_refused() {
    add(30_000);
    add(10_000);
    refuses = id -> id <= 30_000;

    run(Duration.ofHours(1));

    assertThat(accepted).hasSize(10_000);
  }

  @Test
  void each_message_gets_its_turn_although_random_samples_fall_into_a_gap() {
    add(1);
    next += 1_000_000_000;
    add(100);
    refuses = id -> id != next - 1;

    run(Duration.ofMinutes(30));

    assertThat(accepted).containsExactly(next - 1);
  }

  @Test
  void messages_that_always_fail_do_not_hold_up_the_others() {
    add(1_000);
    refuses = _ -> false;
    failsAt = id -> id <= 20 || id == 500;

    run(Duration.ofMinutes(10));

    assertThat(ids).hasSize(21);
  }

  @Test
  void a_server_that_goes_down_during_a_pass_gets_few_attempts() {
    add(100_000);
    refuses = _ -> false;
    failsAt = _ -> accepted.size() > 100;

    run(Duration.ofHours(1));

    assertThat(attempts).hasSizeLessThan(140);
  }

  @Test
  void a_pass_ends_although_refused_messages_arrive_faster_than_it_runs() {
    add(100);
    refuses = id -> id > 100;
    clock.advance(Duration.ofMinutes(1));

    int steps = 0;
    while (steps < 100 && step()) {
      steps++;
      add(5_000);
    }

    assertThat(accepted).hasSize(100);
    assertThat(steps).isLessThan(10);
  }

  @Test
  void without_automatic_retries_only_a_request_tries_each_message_once() {
    schedule = schedule(false);
    add(100);
    refuses = id -> id % 2 == 0;
    run(Duration.ofHours(1));
    assertThat(attempts).isEmpty();

    requestAll();
    add(5);
    run(Duration.ofHours(1));

    assertThat(attempts).containsExactly(32, 32, 32, 4);
    assertThat(accepted).hasSize(50);
  }

  @Test
  void a_request_ends_the_pause() {
    add(10);
    schedule.pause(Duration.ofHours(1));
    refuses = _ -> false;
    run(Duration.ofMinutes(59));
    assertThat(attempts).isEmpty();

    requestAll();
    run(Duration.ofSeconds(1));

    assertThat(ids).isEmpty();
  }
}

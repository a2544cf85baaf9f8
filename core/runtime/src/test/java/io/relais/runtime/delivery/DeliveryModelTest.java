package io.relais.runtime.delivery;

import static io.relais.runtime.delivery.Action.Purpose.ISOLATE;
import static io.relais.runtime.delivery.Action.Purpose.PROBE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.relais.runtime.Backoff;
import io.relais.runtime.ManualClock;
import io.relais.runtime.delivery.Action.Send;
import io.relais.runtime.delivery.DeliveryMachine.State;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the [DeliveryMachine] with seeded random interactions between a sender and a server. The
/// model tracks every item independently of the machine.
class DeliveryModelTest {
  private static final Backoff BACKOFF = new Backoff(ofSeconds(1), ofSeconds(30));
  private static final Duration PROBE_PAUSE = ofMillis(100);

  private enum Server {
    WORKING,
    BUSY,
    LOCKED,
    SILENT,
    DENYING
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "1, 12", "6, 1", "3, 4"})
  void nothing_is_lost_or_blocked_and_the_server_is_not_hammered(int window, int batch) {
    for (int seed = 0; seed < 250; seed++) {
      try {
        new History(seed, window, batch).run();
      } catch (AssertionError | RuntimeException e) {
        throw new AssertionError("With the seed " + seed, e);
      }
    }
  }

  /// A request in flight.
  ///
  /// @param highestTaken the highest sequence number that began a request that the server had
  ///   already accepted when this request was sent, or -1 if it had accepted none
  private record Attempt(Send send, List<Long> items, long highestTaken) {}

  private static final class History {
    final ManualClock clock = new ManualClock();
    final Random random;
    final int window;
    final int batch;
    final DeliveryMachine machine;
    final List<Server> conditions = new ArrayList<>(List.of(Server.values()));
    final TreeSet<Long> waiting = new TreeSet<>();
    final Set<Long> bad = new HashSet<>();
    // items that the server has refused since its last response that was not a refusal
    final Set<Long> refused = new HashSet<>();
    final List<Attempt> inFlight = new ArrayList<>();
    Server server = Server.WORKING;
    Instant quietUntil = Instant.MIN;
    Instant refusedAt = Instant.MIN;
    long end;
    long highestTaken = -1;
    int skips;

    History(int seed, int window, int batch) {
      this.window = window;
      this.batch = batch;
      random = new Random(seed);
      machine = new DeliveryMachine(clock, BACKOFF, PROBE_PAUSE, random);
      if (seed % 2 == 0) {
        conditions.remove(Server.DENYING);
      }
    }

    void run() {
      int badPercent = List.of(0, 10, 80).get(random.nextInt(3));
      for (int step = 0; step < 400; step++) {
        switch (random.nextInt(12)) {
          case 0, 1 -> queue(badPercent);
          case 2 -> server = conditions.get(random.nextInt(conditions.size()));
          case 3 -> clock.advance(ofMillis(1L << random.nextInt(16)));
          case 4 -> intervene();
          case 5, 6, 7 -> respond();
          default -> send();
        }
        check(machine.first() == (waiting.isEmpty() ? end : waiting.first()), "an item is lost");
      }
      server = Server.WORKING;
      skips = 0;
      drain();
      // If the server has refused everything at some point, good items may still be waiting,
      // because they look like bad items until the server accepts a later one.
      check(
          conditions.contains(Server.DENYING) || bad.containsAll(waiting),
          "a good item is blocked");
      queue(0);
      drain();
      assertThat(waiting).isEmpty();
      assertThat(machine.problem()).isNull();
    }

    void queue(int badPercent) {
      if (random.nextInt(100) < badPercent) {
        bad.add(end);
      }
      waiting.add(end++);
      machine.onQueued(0, end);
    }

    void intervene() {
      int choice = random.nextInt(15);
      if (choice == 0) {
        skips = 1;
      } else if (choice == 1 && inFlight.isEmpty() && !waiting.isEmpty()) {
        machine.onRemoved(waiting.removeFirst() + 1);
        if (waiting.isEmpty()) {
          quietUntil = Instant.MIN;
        }
      }
    }

    void drain() {
      for (int left = 4 * waiting.size() + 10; left > 0; left--) {
        clock.advance(ofMinutes(1));
        send();
        respond();
      }
    }

    void send() {
      Action action = skips > 0 ? machine.nextToSkip() : machine.next();
      if (inFlight.size() == window || !(action instanceof Send offered)) {
        return;
      }
      Send send = offered.limit(batch);
      List<Long> items = LongStream.range(send.from(), send.below()).boxed().toList();
      check(!items.isEmpty() && waiting.containsAll(items), "a finished item is sent");
      check(
          inFlight.stream().flatMap(other -> other.items.stream()).noneMatch(items::contains),
          "an item is in flight twice");
      if (send.purpose() == ISOLATE) { // the operator requested this attempt, so no pause applies
        quietUntil = Instant.MIN;
        refused.clear();
      }
      check(!clock.instant().isBefore(quietUntil), "a pause is cut short");
      if (refused.contains(send.from()) && send.from() > highestTaken && inFlight.isEmpty()) {
        check(
            !clock.instant().isBefore(refusedAt.plus(PROBE_PAUSE)),
            "a refusal is repeated at once");
      }
      machine.onSent(send);
      inFlight.add(new Attempt(send, items, highestTaken));
    }

    void respond() {
      if (inFlight.isEmpty()) {
        return;
      }
      Attempt attempt = inFlight.remove(random.nextInt(inFlight.size()));
      Answer answer = responseTo(attempt.items);
      Verdict verdict = machine.onAnswer(attempt.send, answer);
      if (!(answer instanceof Answer.Failure)) {
        check(verdict == Verdict.SETTLE, "a taken item is not counted");
        highestTaken = Math.max(highestTaken, attempt.send.from());
      } else if (verdict == Verdict.SETTLE) {
        check(
            answer instanceof Answer.Refused && attempt.highestTaken >= attempt.send.below(),
            "an item is dropped although no later one was taken");
      } else if (verdict == Verdict.SKIP) {
        check(
            attempt.send.purpose() == ISOLATE && attempt.items.size() == 1,
            "a skip drops too much");
        skips = 0;
      }
      if (verdict != Verdict.KEEP) {
        attempt.items.forEach(waiting::remove);
        refused.clear();
      } else if (attempt.send.purpose() != ISOLATE) {
        check(machine.problem() != null, "items wait without a reason");
        notePause(attempt, answer);
      }
    }

    void notePause(Attempt attempt, Answer answer) {
      if (!(answer instanceof Answer.Refused)) {
        refused.clear();
        stayQuiet(BACKOFF.first().dividedBy(2));
      } else if (machine.state() != State.PAUSED) {
        refused.addAll(attempt.items);
        if (attempt.send.purpose() != PROBE) {
          refusedAt = clock.instant();
        }
      }
      if (answer instanceof Answer.NotNow notNow) {
        stayQuiet(notNow.retryAfter());
      }
    }

    void stayQuiet(Duration time) {
      if (clock.instant().plus(time).isAfter(quietUntil)) {
        quietUntil = clock.instant().plus(time);
      }
    }

    Answer responseTo(List<Long> items) {
      return switch (server) {
        case BUSY -> new Answer.NotNow("busy", ofSeconds(random.nextInt(10)));
        case LOCKED -> new Answer.Unauthorized("wrong password");
        case SILENT -> new Answer.NoAnswer("silent");
        case DENYING -> new Answer.Refused("no permission");
        case WORKING -> {
          if (bad.containsAll(items)) {
            yield new Answer.Refused("bad");
          }
          yield items.stream().anyMatch(bad::contains) ? Answer.TAKEN_IN_PART : Answer.TAKEN;
        }
      };
    }

    static void check(boolean condition, String failureMessage) {
      if (!condition) {
        throw new AssertionError(failureMessage);
      }
    }
  }
}

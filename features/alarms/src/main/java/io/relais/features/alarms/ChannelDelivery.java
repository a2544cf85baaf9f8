package io.relais.features.alarms;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.features.alarms.NotificationQueue.Waiting;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.TokenBucket;
import io.relais.runtime.delivery.Action;
import io.relais.runtime.delivery.Answer;
import io.relais.runtime.delivery.DeliveryMachine;
import io.relais.runtime.delivery.Verdict;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Joins the waiting sentences of one channel into messages, and says when each is due. A service
/// refuses a message as a whole, so a refused one is halved until a single sentence is at fault.
///
/// Owner: the thread of [Notifier]. Any thread may call [#problem]. Limits: one message in flight,
/// [#BURST] in a row, and then one a minute.
final class ChannelDelivery {
  private static final Backoff AFTER_OUTAGE =
      new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(1));
  private static final Backoff AFTER_REFUSAL =
      new Backoff(Duration.ofMinutes(1), Duration.ofHours(1));

  /// Servers ban an address after a few wrong passwords within minutes.
  private static final Backoff AFTER_LOGIN =
      new Backoff(Duration.ofMinutes(10), Duration.ofHours(1));

  private static final Duration PROBE_PAUSE = Duration.ofSeconds(10);
  private static final int BURST = 10;
  private static final long LATE_MILLIS = TimeUnit.MINUTES.toMillis(5);

  /// Discord takes 2,000 characters, and ntfy and Telegram about twice as many.
  private static final int MESSAGE_BYTES_MAX = 1_500;

  /// @param id of its document
  record Item(String id, Waiting sentence) {}

  record Attempt(Action.Send send, List<Item> items, String text) {}

  private final DeliveryMachine machine;
  private final TokenBucket rate;
  private final NavigableMap<Long, Item> numbered = new TreeMap<>();
  private long end;
  private int itemsMax = Integer.MAX_VALUE; // of the next message

  ChannelDelivery(Clock clock) {
    machine =
        new DeliveryMachine(clock, ChannelDelivery::backoff, PROBE_PAUSE, new SplittableRandom());
    rate = new TokenBucket(clock, BURST, Duration.ofMinutes(1));
  }

  private static Backoff backoff(Answer.Failure failure) {
    return switch (failure) {
      case Answer.NotNow _, Answer.NoAnswer _ -> AFTER_OUTAGE;
      case Answer.Refused _ -> AFTER_REFUSAL;
      case Answer.Unauthorized _ -> AFTER_LOGIN;
    };
  }

  /// @param waiting all that the store has for the channel now
  /// @return null if nothing is due
  @Nullable Attempt next(List<Item> waiting, long nowMillis) {
    number(waiting);
    while (rate.hasToken() && machine.next() instanceof Action.Send send) {
      long first = Objects.requireNonNullElse(numbered.ceilingKey(send.from()), end);
      if (first == send.from()) {
        return join(send, nowMillis);
      }
      machine.onRemoved(send.from(), first); // they were replaced, or have expired
    }
    return null;
  }

  private void number(List<Item> waiting) {
    numbered.values().retainAll(new HashSet<>(waiting));
    Set<Item> known = new HashSet<>(numbered.values());
    waiting.stream()
        .filter(item -> !known.contains(item))
        .sorted(Comparator.comparingLong(item -> item.sentence.millis()))
        .forEachOrdered(item -> numbered.put(end++, item));
    machine.onQueued(0, end);
  }

  private Attempt join(Action.Send send, long nowMillis) {
    NavigableMap<Long, Item> joined = new TreeMap<>();
    var text = new StringJoiner("\n");
    for (var entry : numbered.subMap(send.from(), send.below()).entrySet()) {
      String line = withAge(entry.getValue().sentence, nowMillis);
      boolean fits =
          joined.size() < itemsMax && (text + line).getBytes(UTF_8).length <= MESSAGE_BYTES_MAX;
      if (!fits && !joined.isEmpty()) {
        break;
      }
      text.add(line);
      joined.put(entry.getKey(), entry.getValue());
    }
    return new Attempt(
        send.limit(joined.lastKey() + 1 - send.from()),
        List.copyOf(joined.values()),
        text.toString());
  }

  private static String withAge(Waiting sentence, long nowMillis) {
    long age = nowMillis - sentence.millis();
    return sentence.text()
        + (age < LATE_MILLIS ? "" : " (" + Sentences.time(age / 1_000) + " ago)");
  }

  /// @return whether its sentences are finished: taken, or refused for good
  boolean onAnswer(Attempt attempt, Answer answer) {
    boolean isRefused = answer instanceof Answer.Refused;
    if (isRefused || !(answer instanceof Answer.Failure)) {
      var _ = rate.take();
    }
    if (isRefused && attempt.items.size() > 1) {
      itemsMax = attempt.items.size() / 2;
      return false;
    }
    machine.onSent(attempt.send);
    if (machine.onAnswer(attempt.send, answer) == Verdict.KEEP) {
      return false;
    }
    numbered.subMap(attempt.send.from(), attempt.send.below()).clear();
    itemsMax = Integer.MAX_VALUE;
    return true;
  }

  /// Why sentences wait; null: nothing has failed since the last progress.
  @Nullable String problem() {
    return machine.problem();
  }
}

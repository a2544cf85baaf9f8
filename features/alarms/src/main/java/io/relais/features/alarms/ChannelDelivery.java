package io.relais.features.alarms;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.features.alarms.Notification.Priority;
import io.relais.features.alarms.NotificationQueue.Waiting;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.TokenBucket;
import io.relais.runtime.delivery.Action;
import io.relais.runtime.delivery.Answer;
import io.relais.runtime.delivery.DeliveryMachine;
import io.relais.runtime.delivery.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Batches the pending notifications of one channel into messages, and decides when each message is
/// due. The receiving service, such as Slack, rejects a message as a whole. So after a rejection,
/// the message is retried with half as many notifications, until the notification at fault is
/// found.
///
/// Owner: the thread of [Notifier]. Any thread may call [#problem]. Limits: one message in flight,
/// and a burst of [#BURST] messages followed by one per minute.
final class ChannelDelivery {
  private static final Backoff AFTER_OUTAGE =
      new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(1));
  private static final Backoff AFTER_REFUSAL =
      new Backoff(Duration.ofMinutes(1), Duration.ofHours(1));

  /// A long backoff, because servers ban an IP address after a few failed logins within minutes.
  private static final Backoff AFTER_LOGIN =
      new Backoff(Duration.ofMinutes(10), Duration.ofHours(1));

  private static final Duration PROBE_PAUSE = Duration.ofSeconds(10);
  private static final int BURST = 10;
  private static final long LATE_MILLIS = TimeUnit.MINUTES.toMillis(5);

  /// Small enough for all supported services. Discord accepts 2,000 characters, and ntfy and
  /// Telegram about twice as many.
  private static final int MESSAGE_BYTES_MAX = 1_500;

  /// @param id the ID under which the notification is stored
  record Item(String id, Waiting sentence) {
    String title() {
      return Objects.requireNonNullElse(sentence.title(), "Relais");
    }

    /// Returns the title without the device name in parentheses: `Too warm` for `Too warm
    /// (cellar)`.
    String condition() {
      return title().split(" \\(", 2)[0];
    }

    Priority priority() {
      return Objects.requireNonNullElse(sentence.priority(), Priority.NORMAL);
    }
  }

  record Attempt(Action.Send send, List<Item> items, Notification message) {}

  private final DeliveryMachine machine;
  private final TokenBucket rate;
  private final NavigableMap<Long, Item> numbered = new TreeMap<>();
  private final AlarmFormatter formatter;
  // Whether the service has rejected a notification in `numbered`. Later notifications are then
  // sent too, to find out whether the rejected notification or the service is at fault.
  private boolean hasRefusal;
  private long end;
  private int itemsMax = Integer.MAX_VALUE; // maximum notifications in the next message

  ChannelDelivery(Clock clock, AlarmFormatter formatter) {
    this.formatter = formatter;
    machine =
        new DeliveryMachine(clock, ChannelDelivery::backoff, PROBE_PAUSE, Backoff.jitter(clock));
    rate = new TokenBucket(clock, BURST, Duration.ofMinutes(1));
  }

  private static Backoff backoff(Answer.Failure failure) {
    return switch (failure) {
      case Answer.NotNow unused -> AFTER_OUTAGE;
      case Answer.NoAnswer unused -> AFTER_OUTAGE;
      case Answer.Refused unused -> AFTER_REFUSAL;
      case Answer.Unauthorized unused -> AFTER_LOGIN;
    };
  }

  /// @param waiting the channel's pending notifications, as currently stored
  /// @return the next message to send, or null if none is due
  @Nullable Attempt next(List<Item> waiting, long nowMillis) {
    number(waiting, nowMillis);
    while (rate.hasToken() && machine.next() instanceof Action.Send send) {
      long first = Objects.requireNonNullElse(numbered.ceilingKey(send.from()), end);
      if (first == send.from()) {
        return join(send, nowMillis);
      }
      machine.onRemoved(send.from(), first); // these notifications were replaced or have expired
    }
    return null;
  }

  private void number(List<Item> waiting, long nowMillis) {
    numbered.values().retainAll(new HashSet<>(waiting));
    hasRefusal &= !numbered.isEmpty();
    // Assign the sending order only when a message can be sent, so that a new, more urgent alarm
    // can still go first.
    if (rate.hasToken() && (numbered.isEmpty() || hasRefusal)) {
      Set<Item> known = new HashSet<>(numbered.values());
      mostUrgent(waiting.stream().filter(item -> !known.contains(item)).toList(), nowMillis)
          .forEach(item -> numbered.put(end++, item));
    }
    machine.onQueued(0, end);
  }

  /// Selects as many notifications as fit into one message. Raised alarms go before ended alarms.
  /// At equal priority, alarm conditions with fewer pending notifications go first, so that a
  /// condition that affects many devices does not delay the others.
  private List<Item> mostUrgent(List<Item> waiting, long nowMillis) {
    Map<String, Long> counts =
        waiting.stream().collect(Collectors.groupingBy(Item::condition, Collectors.counting()));
    Comparator<Item> byPriority = Comparator.comparing(Item::priority).reversed();
    Comparator<Item> byAge = Comparator.comparingLong(item -> item.sentence.millis());
    List<Item> sorted =
        waiting.stream()
            .sorted(
                byPriority
                    .thenComparing(item -> counts.getOrDefault(item.condition(), 0L))
                    .thenComparing(byAge))
            .toList();
    List<Item> chosen = new ArrayList<>();
    int bytes = 0;
    for (Item item : sorted) {
      bytes += withAge(item.sentence, nowMillis).getBytes(UTF_8).length + 1;
      if (bytes > MESSAGE_BYTES_MAX && !chosen.isEmpty()) {
        break;
      }
      chosen.add(item);
    }
    chosen.sort(byPriority.thenComparing(byAge));
    return chosen;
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
    List<Item> items = List.copyOf(joined.values());
    var message =
        new Notification(
            items.getFirst().title() + (items.size() == 1 ? "" : " +" + (items.size() - 1)),
            Collections.max(items.stream().map(Item::priority).toList()),
            text.toString(),
            items.getFirst().sentence.recipient());
    return new Attempt(send.limit(joined.lastKey() + 1 - send.from()), items, message);
  }

  private String withAge(Waiting sentence, long nowMillis) {
    long age = nowMillis - sentence.millis();
    return sentence.text()
        + (age < LATE_MILLIS
            ? ""
            : " (" + formatter.ago().formatted(formatter.time(age / 1_000)) + ")");
  }

  /// @return whether the attempt's notifications are finished, which means accepted or permanently
  ///   rejected
  boolean onAnswer(Attempt attempt, Answer response) {
    boolean isRefused = response instanceof Answer.Refused;
    hasRefusal |= isRefused;
    if (isRefused || !(response instanceof Answer.Failure)) {
      var unused = rate.take();
    }
    if (isRefused && attempt.items.size() > 1) {
      itemsMax = attempt.items.size() / 2;
      return false;
    }
    machine.onSent(attempt.send);
    if (machine.onAnswer(attempt.send, response) == Verdict.KEEP) {
      return false;
    }
    numbered.subMap(attempt.send.from(), attempt.send.below()).clear();
    itemsMax = Integer.MAX_VALUE;
    return true;
  }

  /// Why notifications are not being delivered, or null if nothing has failed since delivery last
  /// made progress.
  @Nullable String problem() {
    return machine.problem();
  }
}

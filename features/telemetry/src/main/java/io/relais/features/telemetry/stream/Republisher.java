package io.relais.features.telemetry.stream;

import static java.util.Objects.requireNonNull;

import io.relais.broker.settings.TopicOptions;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.features.telemetry.republish.Reshaper;
import io.relais.features.telemetry.republish.Throttle;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.sink.StreamBatch;
import io.relais.runtime.Clock;
import io.relais.spi.Batch;
import io.relais.spi.Sink;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.StreamBlock;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/// The sink for data rules that republish messages. A single command stores both a message's output
/// and the new read offset, so neither a killed process nor a second leader can lose or duplicate
/// output.
///
/// Owner: the thread that writes to this sink. Limits: at most about [#PENDING_BYTES_MAX] bytes are
/// in flight to the store.
public final class Republisher implements Sink {
  public static final String NAME = "republish";

  /// The name under which the store keeps the republisher's read offsets. No configured sink can
  /// have this name.
  public static final String KEY = "$republish";

  private static final int PENDING_BYTES_MAX = 1 << 20;

  /// The republishing state of a rule. It stays valid as long as this node sees all of the rule's
  /// messages without a gap.
  private static final class Run {
    final ActiveRule active;
    final long number;
    final long stream;
    final Reshaper reshaper;
    long offset;

    Run(ActiveRule active, long number, Batch first) {
      this.active = active;
      this.number = number;
      stream = first.stream();
      offset = first.firstOffset();
      reshaper = new Reshaper(active.rule(), active.libraries(), active.messageLimits());
    }
  }

  private final Clock clock;
  private final Store store;
  private final Lane lane;
  private final Map<String, ActiveRule> rules;
  private final Map<String, Run> runs = new HashMap<>();
  private final Throttle throttle;
  private long lastRun;

  /// @param rules a live view of the active rules, by name
  public Republisher(Store store, Map<String, ActiveRule> rules, Throttle throttle, Clock clock) {
    this.throttle = throttle;
    this.clock = clock;
    this.store = store;
    this.rules = rules;
    lane = store.lane(Runnable::run);
  }

  @Override
  public boolean needsPoints() {
    return false;
  }

  @Override
  public void maintain() {
    runs.forEach(
        (name, run) -> {
          if (!rules.containsKey(name)) {
            throttle.forget(run.number);
          }
        });
    runs.keySet().retainAll(rules.keySet());
  }

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException, InterruptedException {
    ActiveRule active = rules.get(batch.measurement());
    if (active == null || active.rule().republish() == null) {
      return; // the rule was just deleted, or no longer republishes
    }
    Run run = runs.get(batch.measurement());
    if (run == null
        || !run.active.equals(active)
        || run.stream != batch.stream()
        || run.offset != batch.firstOffset()) {
      if (run != null) {
        throttle.forget(run.number);
      }
      run = new Run(active, ++lastRun, batch);
      runs.put(batch.measurement(), run);
    }
    try {
      publish(run, batch);
    } finally {
      throttle.settle(run.offset);
    }
  }

  private void publish(Run run, Batch batch) throws IOException, InterruptedException {
    List<Command.Republish> commands = new ArrayList<>();
    long from = batch.firstOffset();
    long unread = 0;
    long bytes = 0;
    for (Batch.Entry batchEntry : batch.entries()) {
      StreamBlock.Entry entry = ((StreamBatch.Recorded) batchEntry).stored();
      try {
        List<Message> messages = messages(run, entry);
        if (!messages.isEmpty()) {
          commands.add(command(run, from, entry.offset() + 1, unread, messages));
          from = entry.offset() + 1;
          unread = 0;
        }
        for (Message message : messages) {
          bytes += message.bytes();
        }
      } catch (Unreadable failure) {
        unread++;
        run.active.errors().onUnreadable(entry, failure);
      }
      if (bytes >= PENDING_BYTES_MAX) {
        submit(run, commands);
        bytes = 0;
      }
    }
    if (from < batch.nextOffset()) {
      commands.add(command(run, from, batch.nextOffset(), unread, List.of()));
    }
    submit(run, commands);
  }

  private static Command.Republish command(
      Run run, long from, long next, long unread, List<Message> messages) {
    return new Command.Republish(
        from, new Command.Followed(run.stream, KEY, next, unread, messages.size(), 0), messages);
  }

  private List<Message> messages(Run run, StreamBlock.Entry entry) throws Unreadable {
    Rule.Republish rule = requireNonNull(run.active.rule().republish());
    long now = store.logTimeMillis();
    Arrival arrival = run.active.withTrustedStamp(Arrival.of(entry, run.stream, store.births()));
    List<TopicOptions> options = run.active.topicOptions();
    List<Reshaper.Output> outputs =
        run.reshaper.reshape(arrival, failure -> run.active.errors().onUnreadable(entry, failure));
    // The throttle remembers what passes it, so all that can fail the message comes first.
    boolean expires = rule.expiry() != null;
    for (Reshaper.Output output : outputs) {
      run.reshaper.requireNoLoop(
          output, name -> runs.containsKey(name) ? runs.get(name).reshaper : null);
      TopicOptions ofTopic = TopicOptions.find(options, output.message().topic());
      expires |= ofTopic != null && ofTopic.messageExpiry() != null && !output.message().retain();
    }
    long earlierMillis = earlierMillis(arrival, expires);
    long originMillis = now - Math.max(0, clock.millis() - arrival.millis()) - earlierMillis;
    List<Message> messages = new ArrayList<>(1);
    for (Reshaper.Output output : outputs) {
      Message message =
          withOptions(
              output.message().withExpiry(expiresAt(entry, rule, originMillis)),
              arrival,
              originMillis,
              TopicOptions.find(options, output.message().topic()));
      if (!message.isExpired(now)) {
        if (throttle.passes(run.number, rule, output, entry, earlierMillis)) {
          messages.add(message);
        }
      } else if (earlierMillis > 0 && !message.isExpired(now - earlierMillis)) {
        run.active
            .errors()
            .onUnreadable(
                entry,
                new Unreadable(
                    Unreadable.Reason.EXPIRED,
                    "By its relais-time, the message was %d s old when it arrived, which is beyond the expiry. Unless there was an outage, check the clock of the broker that first received it."
                        .formatted(earlierMillis / 1_000)));
      }
    }
    return messages;
  }

  /// Returns how long a message has waited at another site.
  ///
  /// @param isRequired whether a wrong stamp fails the message. Otherwise, it is ignored
  private static long earlierMillis(Arrival arrival, boolean isRequired) throws Unreadable {
    try {
      return Math.max(0, arrival.nanos() - arrival.stampedNanos()) / 1_000_000;
    } catch (Unreadable wrongClock) {
      if (isRequired) {
        throw wrongClock;
      }
      return 0;
    }
  }

  private static long expiresAt(StreamBlock.Entry entry, Rule.Republish rule, long originMillis) {
    long own = entry.message().expiresAtMillis();
    if (rule.expiry() == null) {
      return own;
    }
    long ofRule = Math.max(1, originMillis + rule.expiry().toMillis());
    return own == 0 ? ofRule : Math.min(ofRule, own);
  }

  /// Applies the options of its new topic to a message. The stamp of the original is kept only if
  /// Relais vouches for it.
  ///
  /// @param originMillis the original's arrival on the store's clock, from which the expiry counts
  private static Message withOptions(
      Message message, Arrival original, long originMillis, @Nullable TopicOptions options) {
    if (options == null) {
      return message;
    }
    Instant time = Instant.EPOCH.plusNanos(original.nanos());
    return options
        .applyTo(message, originMillis, time, original.stamp() != null)
        .withQos(options.qosOf(message.qos()));
  }

  /// Submits the commands and waits for their outcomes. If the store refuses a command, the later
  /// commands have no effect, because each command applies only if the previous one has advanced
  /// the read offset.
  private void submit(Run run, List<Command.Republish> commands)
      throws IOException, InterruptedException {
    var outcomes = new Outcome[commands.size()];
    var completed = new CountDownLatch(outcomes.length);
    for (int i = 0; i < outcomes.length; i++) {
      int at = i;
      lane.submit(
          commands.get(at),
          outcome -> {
            outcomes[at] = outcome;
            completed.countDown();
          });
    }
    lane.flush();
    completed.await();
    for (int i = 0; i < outcomes.length; i++) {
      if (!outcomes[i].equals(new Outcome.Found(true))) {
        throw new IOException(
            outcomes[i] instanceof Outcome.Refused refused
                ? refused.why()
                : "Another node has republished these messages, or the backlog has lost them");
      }
      run.offset = commands.get(i).followed().offset();
    }
    commands.clear();
  }
}

package io.relais.features.telemetry.stream;

import static java.util.Objects.requireNonNull;

import io.relais.cluster.Store;
import io.relais.connectors.Remote;
import io.relais.connectors.aside.SetAsideRetries;
import io.relais.connectors.aside.SetAsideStore;
import io.relais.rules.RuleErrors;
import io.relais.rules.history.PointSize;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.sink.StreamBatch;
import io.relais.runtime.Clock;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.storage.Command;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;

/// Sets aside the messages that a sink has given up on, and writes them to the sink again.
///
/// Owner: the thread of the sink's [Follower].
final class RefusedMessages {
  private final Follower.Task task;
  private final Sink sink;
  private final Store store;
  private final SetAsideStore setAside;
  private final SetAsideRetries retries;
  private final Clock clock;
  private final Function<Exception, String> forOperators;

  /// @param forOperators describes a failure of the sink
  RefusedMessages(
      Follower.Task task,
      Sink sink,
      Store store,
      SetAsideStore setAside,
      Clock clock,
      Function<Exception, String> forOperators) {
    this.task = task;
    this.sink = sink;
    this.store = store;
    this.setAside = setAside;
    this.clock = clock;
    this.forOperators = forOperators;
    retries = new SetAsideRetries(setAside, clock, true, task.batchPoints());
  }

  /// Stores the messages, and moves the sink's offset in the same step.
  ///
  /// @param refusals in the order of their offsets
  void add(
      String rule,
      EntryReader reader,
      List<BatchResult.Refusal> refusals,
      Command.Followed followed)
      throws IOException, InterruptedException {
    List<SetAsideMessage> messages = new ArrayList<>();
    for (BatchResult.Refusal refusal : refusals) {
      StreamBlock.Entry entry = refusal.entry();
      var state = new RetryState(Set.of(), reader.birthsOf(entry)).plus(refusal.accepted());
      messages.add(
          new SetAsideMessage(
              0,
              clock.millis(),
              Remote.oneLine(refusal.reason()),
              new SetAsideMessage.Origin(
                  rule, followed.stream(), entry.offset(), entry.arrivalMillis()),
              entry.message(),
              state.bytes()));
    }
    setAside.add(messages, "", followed);
  }

  /// Sends at most one batch.
  ///
  /// @param rules the rules that send to the sink
  /// @return whether anything was due
  boolean retry(List<ActiveRule> rules) throws InterruptedException {
    return retries.step((messages, pointsMax) -> send(ofOneStream(messages), rules, pointsMax));
  }

  private static List<SetAsideMessage> ofOneStream(List<SetAsideMessage> messages) {
    long stream = messages.getFirst().origin().stream();
    return messages.stream().takeWhile(message -> message.origin().stream() == stream).toList();
  }

  private SetAsideRetries.Result send(
      List<SetAsideMessage> messages, List<ActiveRule> rules, int pointsMax)
      throws InterruptedException {
    SetAsideMessage.Origin origin = messages.getFirst().origin();
    ActiveRule active =
        rules.stream()
            .filter(candidate -> candidate.rule().name().equals(origin.name()))
            .findFirst()
            .orElse(null);
    if (active == null) {
      String reason = "The rule %s does not send to this sink".formatted(origin.name());
      List<SetAsideMessage.Refusal> all =
          messages.stream().map(message -> refusal(message, reason)).toList();
      return new SetAsideRetries.Answered(messages.size(), all, 0, null);
    }
    var attempt = new Attempt(active, origin.stream());
    try {
      // Sink promises this call before the first write. It also opens a plugin's sink.
      var unused = sink.offset(origin.name(), origin.stream());
      for (int i = 0; i < messages.size() && !attempt.isFull(pointsMax); i++) {
        attempt.add(messages.get(i));
      }
      return attempt.write();
    } catch (Sink.TryLater e) {
      return new SetAsideRetries.Failed(messages.size(), e);
    } catch (IOException | RuntimeException e) {
      return new SetAsideRetries.Failed(
          Math.max(1, attempt.tried), new IOException(forOperators.apply(e), e));
    }
  }

  private static SetAsideMessage.Refusal refusal(SetAsideMessage message, String reason) {
    return new SetAsideMessage.Refusal(message.id(), reason, message.retryState());
  }

  /// One batch of set-aside messages.
  private final class Attempt {
    private final ActiveRule active;
    private final long stream;
    private final EntryReader reader;
    private final NamedFilter filter;
    private final TreeMap<Long, Batch.Entry> entries = new TreeMap<>(); // by offset
    private final Map<Long, SetAsideMessage> sources = new HashMap<>(); // by offset
    private final List<SetAsideMessage.Refusal> refusals = new ArrayList<>();
    private int tried;
    private int items;
    private long bytes;

    Attempt(ActiveRule active, long stream) {
      this.active = active;
      this.stream = stream;
      // The rule has counted the errors of these messages already.
      reader = new EntryReader(active.withErrors(new RuleErrors()), stream, sink, store.births());
      filter = new NamedFilter(active.rule().filter());
    }

    boolean isFull(int pointsMax) {
      return items >= pointsMax || bytes >= Follower.BATCH_BYTES;
    }

    void add(SetAsideMessage message) {
      tried++;
      SetAsideMessage.Origin origin = message.origin();
      var entry = new StreamBlock.Entry(origin.offset(), origin.arrivalMillis(), message.message());
      RetryState state = RetryState.read(message.retryState());
      List<Point> all;
      try {
        all = reader.read(entry, topic -> state.births().getOrDefault(topic, ""));
      } catch (Unreadable problem) {
        refusals.add(refusal(message, "The rule cannot read it: " + problem.getMessage()));
        return;
      }
      if (all == null || (all.isEmpty() && sink.needsPoints())) {
        refusals.add(refusal(message, "The rule does not take any value from it"));
        return;
      }
      List<Integer> positions =
          IntStream.range(0, all.size())
              .filter(i -> !state.isDelivered(all.get(i)))
              .boxed()
              .toList();
      List<Point> points = positions.stream().map(all::get).toList();
      if (points.isEmpty() && sink.needsPoints()) {
        return; // the rule was changed, and now yields only the points that have arrived
      }
      long logMillis = entry.arrivalMillis() + store.logTimeMillis() - clock.millis();
      entries.put(
          entry.offset(), new StreamBatch.Recorded(entry, filter, points, logMillis, positions));
      sources.put(entry.offset(), message);
      items += sink.needsPoints() ? points.size() : 1;
      bytes += points.stream().mapToLong(PointSize::of).sum();
    }

    SetAsideRetries.Result write() throws IOException, InterruptedException {
      if (entries.isEmpty()) {
        return new SetAsideRetries.Answered(tried, refusals, 0, null);
      }
      Batch batch = batch();
      var result = new BatchResult(batch);
      sink.write(batch, result);
      for (BatchResult.Refusal refused : result.refusals()) {
        SetAsideMessage source = requireNonNull(sources.get(refused.entry().offset()));
        RetryState state = RetryState.read(source.retryState()).plus(refused.accepted());
        refusals.add(new SetAsideMessage.Refusal(source.id(), refused.reason(), state.bytes()));
      }
      long accepted = result.accepted(items);
      return new SetAsideRetries.Answered(
          tried, refusals, accepted, new Command.Written(stream, task.key(), accepted));
    }

    /// The batch ends at the sink's current offset, so that a sink that stores this offset does not
    /// move it backwards.
    private Batch batch() {
      StreamState state = store.streams().withId(stream);
      StreamState.Position at = state == null ? null : state.followers().get(task.key());
      return new StreamBatch(
          active.rule().name(),
          stream,
          entries.firstKey(),
          Math.max(entries.lastKey() + 1, at == null ? 0 : at.offset()),
          entries.firstEntry().getValue().arrivalMillis(),
          entries.lastEntry().getValue().arrivalMillis(),
          entries.values().stream().flatMap(entry -> entry.points().stream()).toList(),
          List.copyOf(entries.values()),
          active.rule().isDatabase(),
          true);
    }
  }
}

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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Sets aside the messages that a sink has given up on, and writes them to the sink again.
///
/// Owner: the thread of the sink's [Follower].
final class RefusedMessages {
  private static final String EARLIER = ". Earlier: ";
  private static final int SAMPLE_POINTS = 8;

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

  /// @param refusals in the order of their offsets
  /// @param followed moves the sink's offset past the batch
  GivenUp giveUp(
      ActiveRule active,
      EntryReader reader,
      List<BatchResult.Refusal> refusals,
      Command.Followed followed) {
    List<SetAsideMessage> messages = new ArrayList<>();
    for (BatchResult.Refusal refusal : refusals) {
      StreamBlock.Entry entry = refusal.entry();
      var state = new RetryState(Set.of(), reader.birthsOf(entry)).plus(refusal.accepted());
      messages.add(
          new SetAsideMessage(
              entry.offset(), // tells the messages apart until the store assigns their IDs
              clock.millis(),
              Remote.oneLine(refusal.reason()),
              new SetAsideMessage.Origin(
                  active.rule().name(), followed.stream(), entry.offset(), entry.arrivalMillis()),
              entry.message(),
              state.bytes()));
    }
    return new GivenUp(active, messages, followed);
  }

  /// The refused messages of one batch, which the sink's offset must not pass before each of them
  /// is set aside or has arrived.
  final class GivenUp {
    private final ActiveRule active;
    private final TreeMap<Long, SetAsideMessage> messages = new TreeMap<>(); // by offset
    private Command.Followed followed;

    private GivenUp(ActiveRule active, List<SetAsideMessage> refused, Command.Followed followed) {
      this.active = active;
      this.followed = followed;
      refused.forEach(message -> messages.put(message.id(), message));
    }

    /// Sets the messages aside, and moves the sink's offset in the same step. If the store cannot
    /// take them, they are sent again, because the server may have been repaired.
    ///
    /// @throws IOException if the caller must try again later
    void settle() throws IOException, InterruptedException {
      if (!messages.isEmpty()) {
        try {
          setAside.add(List.copyOf(messages.values()), "", followed);
          return;
        } catch (IOException e) {
          if (!store.hasQuorum() || !task.isOnDuty().getAsBoolean() || !resend()) {
            throw e;
          }
        }
      }
      setAside.pass(followed);
    }

    /// Starts with a sample, and stops when the server refuses a whole attempt.
    ///
    /// @return whether all messages have arrived
    private boolean resend() throws InterruptedException {
      messages.headMap(storedOffset(followed.stream())).clear(); // these are set aside
      for (int points = SAMPLE_POINTS; !messages.isEmpty(); points = task.batchPoints()) {
        List<SetAsideMessage> left = List.copyOf(messages.values());
        var result = new Page(List.of(active), unused -> false).send(left, points);
        if (!(result instanceof SetAsideRetries.Answered answer)) {
          return false;
        }
        onAnswer(left.subList(0, answer.tried()), answer);
        if (answer.acceptedItems() == 0 && !answer.refusals().isEmpty()) {
          return false;
        }
      }
      return true;
    }

    private void onAnswer(List<SetAsideMessage> tried, SetAsideRetries.Answered answer) {
      Map<Long, SetAsideMessage.Refusal> refusals = new HashMap<>();
      answer.refusals().forEach(refusal -> refusals.put(refusal.id(), refusal));
      for (SetAsideMessage message : tried) {
        SetAsideMessage.Refusal refusal = refusals.get(message.id());
        if (refusal == null) {
          messages.remove(message.id());
        } else {
          messages.put(message.id(), message.withRetryState(refusal.retryState()));
        }
      }
      followed =
          new Command.Followed(
              followed.stream(),
              followed.follower(),
              followed.offset(),
              followed.unread(),
              followed.written() + answer.acceptedItems(),
              followed.rejected());
    }
  }

  private long storedOffset(long stream) {
    StreamState state = store.streams().withId(stream);
    StreamState.Position at = state == null ? null : state.followers().get(task.key());
    return at == null ? 0 : at.offset();
  }

  /// Sends at most one batch for each rule.
  ///
  /// @param rules the rules that send to the sink
  /// @param isPaused whether the new messages of a rule are failing, so that a retry would fail too
  /// @return whether anything was due
  boolean retry(List<ActiveRule> rules, Predicate<String> isPaused) throws InterruptedException {
    return retries.step(
        (messages, pointsMax) -> new Page(rules, isPaused).send(messages, pointsMax));
  }

  /// May be called from any thread.
  @Nullable String problem() {
    return retries.problem();
  }

  /// The messages of one step. The rules of a sink share its list, but each needs its own batch.
  private final class Page {
    /// One rule can fail while the others work. A second failure suggests an outage.
    private static final int FAILURES_MAX = 2;

    private final Map<String, ActiveRule> rules = new HashMap<>();
    private final Predicate<String> isPaused;
    private final Map<Long, Attempt> attempts = new LinkedHashMap<>(); // by stream
    private final List<SetAsideMessage.Refusal> refusals = new ArrayList<>();
    private final List<Command.Written> written = new ArrayList<>();
    private int tried;
    private int items;
    private long bytes;

    Page(List<ActiveRule> rules, Predicate<String> isPaused) {
      rules.forEach(active -> this.rules.put(active.rule().name(), active));
      this.isPaused = isPaused;
    }

    SetAsideRetries.Result send(List<SetAsideMessage> messages, int pointsMax)
        throws InterruptedException {
      List<IOException> failures = new ArrayList<>();
      try {
        while (tried < messages.size() && items < pointsMax && bytes < Follower.BATCH_BYTES) {
          add(messages.get(tried++));
        }
      } catch (IOException | RuntimeException e) {
        return new SetAsideRetries.Failed(tried, failureOf(e));
      }
      for (Attempt attempt : attempts.values()) {
        try {
          if (failures.size() < FAILURES_MAX
              && failures.stream().noneMatch(Sink.TryLater.class::isInstance)) {
            attempt.write();
            continue;
          }
        } catch (IOException | RuntimeException e) {
          failures.add(failureOf(e));
        }
        attempt.sources.values().forEach(message -> refuse(message, message.reason()));
      }
      if (written.isEmpty() && !failures.isEmpty()) {
        return new SetAsideRetries.Failed(tried, failures.getLast());
      }
      long accepted = written.stream().mapToLong(Command.Written::points).sum();
      return new SetAsideRetries.Answered(tried, refusals, accepted, written);
    }

    private void add(SetAsideMessage message) throws IOException {
      SetAsideMessage.Origin origin = message.origin();
      ActiveRule active = rules.get(origin.name());
      if (active == null) {
        refuseUnsent(message, "The rule %s does not send to this sink".formatted(origin.name()));
      } else if (isPaused.test(origin.name())) {
        refuse(message, message.reason());
      } else {
        Attempt attempt = attempts.get(origin.stream());
        if (attempt == null) {
          // Sink promises this call before the first write. It also opens a plugin's sink.
          var unused = sink.offset(origin.name(), origin.stream());
          attempt = new Attempt(this, active, origin.stream());
          attempts.put(origin.stream(), attempt);
        }
        attempt.add(message);
      }
    }

    private void refuse(SetAsideMessage message, String reason) {
      refusals.add(new SetAsideMessage.Refusal(message.id(), reason, message.retryState()));
    }

    /// Keeps the server's reason after the new one.
    private void refuseUnsent(SetAsideMessage message, String why) {
      int earlier = message.reason().indexOf(EARLIER);
      String ofServer =
          earlier < 0 ? EARLIER + message.reason() : message.reason().substring(earlier);
      refuse(message, why + ofServer);
    }
  }

  private IOException failureOf(Exception cause) {
    return cause instanceof Sink.TryLater later
        ? later
        : new IOException(forOperators.apply(cause), cause);
  }

  /// One batch of set-aside messages.
  private final class Attempt {
    private final Page page;
    private final ActiveRule active;
    private final long stream;
    private final EntryReader reader;
    private final NamedFilter filter;
    private final TreeMap<Long, Batch.Entry> entries = new TreeMap<>(); // by offset
    private final Map<Long, SetAsideMessage> sources = new HashMap<>(); // by offset
    private int items;

    Attempt(Page page, ActiveRule active, long stream) {
      this.page = page;
      this.active = active;
      this.stream = stream;
      // The rule has counted the errors of these messages already.
      reader =
          new EntryReader(
              active.withErrors(new RuleErrors()),
              stream,
              sink,
              store.births(),
              StoredTextFields.unchanging(task.key(), store, active.rule().name()));
      filter = new NamedFilter(active.rule().filter());
    }

    void add(SetAsideMessage message) {
      SetAsideMessage.Origin origin = message.origin();
      var entry = new StreamBlock.Entry(origin.offset(), origin.arrivalMillis(), message.message());
      RetryState state = RetryState.read(message.retryState());
      List<Point> all;
      try {
        all = reader.read(entry, topic -> state.births().getOrDefault(topic, ""));
      } catch (Unreadable problem) {
        // Omit the details, because they can quote the payload, and viewers see the last reason.
        page.refuseUnsent(message, "The rule cannot read it (%s)".formatted(problem.reason()));
        return;
      }
      if (all == null || (all.isEmpty() && sink.needsPoints())) {
        page.refuseUnsent(message, "The rule does not take any value from it");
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
      int added = sink.needsPoints() ? points.size() : 1;
      items += added;
      page.items += added;
      page.bytes += points.stream().mapToLong(PointSize::of).sum();
    }

    void write() throws IOException, InterruptedException {
      if (entries.isEmpty()) {
        return;
      }
      Batch batch = batch();
      var result = new BatchResult(batch, () -> {});
      sink.write(batch, result);
      for (BatchResult.Refusal refused : result.refusals()) {
        SetAsideMessage source = requireNonNull(sources.get(refused.entry().offset()));
        RetryState state = RetryState.read(source.retryState()).plus(refused.accepted());
        page.refusals.add(
            new SetAsideMessage.Refusal(source.id(), refused.reason(), state.bytes()));
      }
      page.written.add(new Command.Written(stream, task.key(), result.accepted(items)));
    }

    /// The batch ends at the sink's current offset, so that a sink that stores this offset does not
    /// move it backwards.
    private Batch batch() {
      return new StreamBatch(
          active.rule().name(),
          stream,
          entries.firstKey(),
          Math.max(entries.lastKey() + 1, storedOffset(stream)),
          entries.firstEntry().getValue().arrivalMillis(),
          entries.lastEntry().getValue().arrivalMillis(),
          entries.values().stream().flatMap(entry -> entry.points().stream()).toList(),
          List.copyOf(entries.values()),
          active.rule().isDatabase(),
          true);
    }
  }
}

package io.relais.broker;

import io.relais.cluster.ordering.Lane;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.KeptState;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import io.relais.storage.RetainedQuery;
import io.relais.storage.State;
import io.relais.storage.State.RetainedPage;
import io.relais.storage.StreamBlock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Queues the requests that a loop sends to the store, until the test responds to them.
public final class FakeLane implements Lane {
  private record Submitted(Command command, Consumer<Outcome> outcome) {}

  private record Read(long from, Consumer<List<QueueEntry>> page) {}

  private final ArrayDeque<Submitted> submitted = new ArrayDeque<>();
  private final ArrayDeque<Consumer<State>> retainedReads = new ArrayDeque<>();
  private final ArrayDeque<Consumer<State>> lookups = new ArrayDeque<>();
  public int looks;
  public boolean isNearLimit;
  private final ArrayDeque<Read> reads = new ArrayDeque<>();

  /// Returns the pending commands, oldest first.
  public List<Command> commands() {
    return submitted.stream().map(Submitted::command).toList();
  }

  /// Completes the oldest pending command with `outcome`.
  public void answer(Outcome outcome) {
    submitted.remove().outcome.accept(outcome);
  }

  /// Runs the pending queries and commands on a state, including those that the responses trigger.
  public void answerAll(State state, long nowMillis) {
    while (!lookups.isEmpty() || !submitted.isEmpty()) {
      if (lookups.isEmpty()) {
        Outcome outcome = state.apply(submitted.element().command, nowMillis);
        state.commit(nowMillis);
        answer(outcome);
      } else {
        lookups.remove().accept(state);
      }
    }
  }

  public boolean hasReads() {
    return !reads.isEmpty();
  }

  /// Completes the oldest pending read, as if the queue contained these entries.
  public void answerRead(List<QueueEntry> queue) {
    Read read = reads.remove();
    read.page.accept(queue.stream().filter(entry -> entry.sequence() >= read.from).toList());
  }

  /// Completes the pending reads of retained messages, including any reads that the responses
  /// trigger.
  ///
  /// @return the number of reads
  public int answerRetainedReads(State state) {
    int count = 0;
    for (; !retainedReads.isEmpty(); count++) {
      retainedReads.remove().accept(state);
    }
    return count;
  }

  @Override
  public void readRetained(
      List<RetainedQuery> queries, int limit, Consumer<List<RetainedPage>> pages) {
    retainedReads.add(state -> pages.accept(state.readRetained(queries, limit)));
  }

  @Override
  public void submit(Command command, Consumer<Outcome> outcome) {
    submitted.add(new Submitted(command, outcome));
  }

  @Override
  public void submit(
      Command command,
      @Nullable Series series,
      Consumer<Outcome> applied,
      Consumer<Outcome> outcome) {
    submit(command, applied.andThen(outcome));
  }

  @Override
  public void submitLater(Command command, Consumer<Outcome> outcome) {
    submit(command, outcome);
  }

  @Override
  public boolean canOffer() {
    return true;
  }

  @Override
  public boolean offer(Command.RecordMessage command, Consumer<Outcome> outcome) {
    submit(command, outcome);
    return true;
  }

  @Override
  public void readQueue(
      String clientId, long from, int entriesMax, long bytesMax, Consumer<List<QueueEntry>> page) {
    reads.add(new Read(from, page));
  }

  @Override
  public void readShared(
      SubscriptionFilter filter,
      long from,
      int entriesMax,
      long bytesMax,
      Consumer<List<QueueEntry>> page) {
    reads.add(new Read(from, page));
  }

  @Override
  public void flush() {}

  @Override
  public boolean isNearLimit() {
    return isNearLimit;
  }

  @Override
  public boolean isCongested() {
    return false;
  }

  @Override
  public void readStream(long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void readRetained(
      String filter, @Nullable String after, int limit, Consumer<RetainedPage> page) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void catchUp() {
    throw new UnsupportedOperationException();
  }

  @Override
  public <T> void look(Function<KeptState, T> query, Consumer<T> answer) {
    looks++; // never responds, like a store whose disk hangs
  }

  @Override
  public <T> void lookNow(Function<KeptState, T> query, Consumer<T> answer) {
    lookups.add(state -> answer.accept(query.apply(state)));
  }
}

package io.relais.cluster.ordering;

import io.relais.cluster.state.CommandCost;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.KeptState;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.QueueEntry;
import io.relais.storage.RetainedQuery;
import io.relais.storage.State;
import io.relais.storage.State.RetainedPage;
import io.relais.storage.StreamBlock;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Carries commands and reads from the event loops to the applier (the applier), and the responses
/// back.
///
/// Owner: each [Lane] belongs to its loop, and everything else to the applier. Limits: if more than
/// [#CONGESTED_AT] requests or [#CONGESTED_BYTES] are waiting, loops stop reading from publishers.
/// Messages submitted with [Lane#offer] have their own limit, [#OFFERED_BYTES_MAX], and [PageReads]
/// limits the memory of read results.
public final class Requests {
  private static final Logger LOG = LoggerFactory.getLogger(Requests.class);
  private static final int CONGESTED_AT = 50_000;
  private static final long CONGESTED_BYTES = 16 << 20;
  private static final long OFFERED_BYTES_MAX = 32 << 20;

  private final ConcurrentLinkedQueue<List<Request>> arrived = new ConcurrentLinkedQueue<>();
  private final AtomicInteger waiting = new AtomicInteger();
  private final AtomicLong waitingBytes = new AtomicLong();
  private final AtomicLong offeredBytes = new AtomicLong();
  // used only by the applier
  private final List<LoopLane> lanesWithResponses = new ArrayList<>();
  private final PageReads pages = new PageReads(this::wake);
  private volatile @Nullable Thread applier;
  // Set in addition to calling `unpark`, because that wake-up is lost if the applier
  // happens to be waiting for a lock.
  private volatile boolean isWoken;
  private volatile boolean isPolling;
  private volatile boolean isNearLimit;

  /// Sets the thread to wake when requests arrive.
  public void setApplier(Thread thread) {
    applier = thread;
  }

  /// Wakes the applier. May be called from any thread.
  public void wake() {
    isWoken = true;
    LockSupport.unpark(applier);
  }

  /// Whether [#await] would return at once.
  boolean isWoken() {
    return isWoken;
  }

  /// Waits for requests, for at most the given time. Called by the applier.
  void await(long nanos) {
    if (!isWoken()) {
      LockSupport.parkNanos(this, nanos);
    }
    isWoken = false;
  }

  /// Sets whether the applier is polling for requests. While it polls,
  /// [acknowledgements][Request#isAcknowledgement] from subscribers do not wake it. So that thread
  /// must call [#gather] once more after it has stopped polling, or it could miss them.
  void setPolling(boolean polls) {
    isPolling = polls;
  }

  /// See [Lane#isNearLimit].
  void setNearLimit(boolean isNear) {
    if (isNearLimit != isNear) {
      isNearLimit = isNear;
    }
  }

  static boolean areOnlyAcknowledgements(Collection<Request> requests) {
    for (Request request : requests) {
      if (!request.isAcknowledgement()) {
        return false;
      }
    }
    return true;
  }

  /// Whether a submitted message has not been applied yet. May be called from any thread.
  public boolean hasWaitingMessages() {
    return waitingBytes.get() > 0 || offeredBytes.get() > 0;
  }

  public Lane lane(Executor loop) {
    return new LoopLane(loop);
  }

  /// Takes requests in the order of arrival, until the total size of their messages reaches
  /// `bytesMax`.
  void gather(Collection<Request> into, long bytesMax) {
    long bytes = 0;
    while (bytes < bytesMax) {
      List<Request> batch = arrived.poll();
      if (batch == null) {
        return;
      }
      into.addAll(batch);
      for (Request request : batch) {
        bytes += request.bytes();
      }
    }
  }

  /// Runs those of the given requests that are reads. If earlier read results have used up their
  /// memory limit, a read is deferred until [#respondToDeferred].
  void evaluate(Iterable<Request> requests, State state) {
    for (Request request : requests) {
      if (request instanceof Read<?> read) {
        request.isDeferred = read.size != null && pages.defers(read);
        if (!request.isDeferred) {
          read.evaluate(state);
        }
      }
    }
  }

  /// Runs the deferred reads that can continue, and sends their responses. Called between batches
  /// of commands, after the loops have been sent everything that earlier commands caused.
  ///
  /// @return whether any read could continue
  boolean respondToDeferred(State state) {
    List<Request> done = pages.readDeferred(state);
    if (done.isEmpty()) {
      return false;
    }
    done.forEach(request -> request.isDeferred = false);
    respond(done);
    return true;
  }

  /// Subtracts the applied requests from the counters of waiting requests.
  void onApplied(Collection<Request> applied) {
    count(applied, -1);
  }

  private void count(Collection<Request> requests, int sign) {
    int count = 0;
    long bytes = 0;
    long offered = 0;
    for (Request request : requests) {
      if (request instanceof Submission submission && submission.isOffered()) {
        offered += request.bytes();
      } else {
        count++;
        bytes += request.bytes();
      }
    }
    waiting.addAndGet(sign * count);
    waitingBytes.addAndGet(sign * bytes);
    offeredBytes.addAndGet(sign * offered);
  }

  /// Sends the requests back to their loops with their responses, in one task per loop. Clears the
  /// list.
  void respond(List<Request> all) {
    for (Request request : all) {
      if (request.isDeferred) {
        continue;
      }
      if (request.lane.responses == null) {
        request.lane.responses = new ArrayList<>();
        lanesWithResponses.add(request.lane);
      }
      request.lane.responses.add(request);
    }
    all.clear();
    for (LoopLane lane : lanesWithResponses) {
      List<Request> ofLane = lane.responses == null ? List.of() : lane.responses;
      lane.responses = null;
      try {
        lane.loop.execute(() -> respondToEach(ofLane));
      } catch (RejectedExecutionException e) {
        LOG.debug("An event loop stopped before {} responses reached it", ofLane.size());
      }
    }
    lanesWithResponses.clear();
  }

  private void respondToEach(List<Request> requests) {
    for (Request request : requests) {
      try {
        request.respond();
      } catch (RuntimeException e) { // one failing callback must not prevent the later responses
        LOG.error("A response from the store was lost because of an internal error", e);
      } finally {
        if (request.pageBytes > 0) {
          pages.release(request.pageBytes);
        }
      }
    }
  }

  /// A command or a read, together with its response.
  abstract static sealed class Request {
    private final LoopLane lane;
    private boolean isDeferred;
    private long pageBytes;

    Request(LoopLane lane) {
      this.lane = lane;
    }

    final PageReads pages() {
      return lane.pages();
    }

    /// Counts the messages in the response against the memory limit of [PageReads], until the loop
    /// has handled them.
    final void chargePage(long bytes) {
      pageBytes = bytes;
      pages().charge(bytes);
    }

    /// Whether a client waits until this request is on disk.
    abstract boolean isAwaited();

    /// Whether this request only removes messages that subscribers have finished with, so that
    /// nobody notices a delay of a few milliseconds.
    boolean isAcknowledgement() {
      return false;
    }

    /// Passes the response to the listener. Runs on the loop.
    abstract void respond();

    /// Returns the approximate size of this request's message in memory.
    long bytes() {
      return 0;
    }
  }

  static final class Submission extends Request {
    final Command command;
    final CommandCost cost;
    private final Consumer<Outcome> listener;
    private final boolean awaited;

    Lane.@Nullable Series series;

    /// A callback that receives the outcome on the applier, as soon as the command is applied.
    Consumer<Outcome> applied = unused -> {};

    /// Set by the applier.
    Outcome outcome = Outcome.DONE;

    /// Whether the command was refused before it was sent to the log. Used only in a cluster.
    boolean refused;

    private Submission(
        LoopLane lane, Command command, Consumer<Outcome> listener, boolean awaited) {
      super(lane);
      this.command = command;
      this.cost = CommandCost.of(command);
      this.listener = listener;
      this.awaited = awaited;
    }

    private boolean isOffered() {
      return command instanceof Command.RecordMessage || (series != null && series.isOffered);
    }

    void setOutcome(Outcome result) {
      outcome = result;
      if (series != null
          && result instanceof Outcome.Refused refusal
          && refusal.reason() != ReasonCode.SESSION_TAKEN_OVER) {
        series.refusal = result;
      }
    }

    /// Called by the applier when it has applied the command.
    void onApplied(Outcome result) {
      setOutcome(result);
      // The outcome contains retained messages, which count against the memory limit for read
      // results. Unlike a read, a command cannot be deferred until there is room. So if there is
      // none, omit the messages, and let the caller read them itself.
      if (result instanceof Outcome.RetainedQueued queued && !queued.direct().isEmpty()) {
        if (pages().hasRoom()) {
          chargePage(bytesOf(queued.direct()));
        } else {
          outcome = queued.withoutDirect();
        }
      }
      applied.accept(outcome);
    }

    @Override
    boolean isAwaited() {
      return awaited;
    }

    @Override
    boolean isAcknowledgement() {
      return !awaited
          && (command instanceof Command.Acknowledge || command instanceof Command.RemoveShared);
    }

    @Override
    void respond() {
      listener.accept(outcome);
    }

    @Override
    long bytes() {
      return cost.bytes();
    }
  }

  /// A query of the stored data. It runs after the commands that are applied in the same batch, so
  /// it sees everything that was submitted earlier. In a cluster, a read with `isImmediate` set
  /// does not wait for these commands.
  static final class Read<T> extends Request {
    private final Function<? super State, T> query;
    private final Consumer<T> listener;
    final boolean isImmediate;
    private boolean needsSync;
    // Returns the size of the result in bytes, which counts against the memory limit for read
    // results. If null, the read is not limited, and so is never deferred.
    private @Nullable ToLongFunction<T> size;
    private @Nullable T found;

    private Read(
        LoopLane lane,
        boolean isImmediate,
        Function<? super State, T> query,
        Consumer<T> listener) {
      super(lane);
      this.isImmediate = isImmediate;
      this.query = query;
      this.listener = listener;
    }

    /// Runs the query and keeps its result. Called on the applier.
    void evaluate(State state) {
      T answer = query.apply(state);
      found = answer;
      if (size != null) {
        chargePage(size.applyAsLong(answer));
      }
    }

    @Override
    boolean isAwaited() {
      return needsSync;
    }

    @Override
    void respond() {
      listener.accept(found);
    }
  }

  private static long bytesOf(List<Message> messages) {
    long bytes = 0;
    for (Message message : messages) {
      bytes += message.heapBytes();
    }
    return bytes;
  }

  private static long bytesOfEntries(List<QueueEntry> entries) {
    long bytes = 0;
    for (QueueEntry entry : entries) {
      bytes += entry.heapBytes();
    }
    return bytes;
  }

  final class LoopLane implements Lane {
    private final Executor loop;
    // requests since the last flush; owned by the loop
    private List<Request> gathered = new ArrayList<>();
    // message bytes passed to `offer` since the last flush; owned by the loop
    private long offeredInTurn;
    // message bytes passed to `submit` since the last flush; owned by the loop
    private long submittedInTurn;
    // responses to send to the loop in one task; owned by the applier
    private @Nullable List<Request> responses;

    LoopLane(Executor loop) {
      this.loop = loop;
    }

    private PageReads pages() {
      return pages;
    }

    @Override
    public void submit(Command command, Consumer<Outcome> outcome) {
      add(new Submission(this, command, outcome, true));
    }

    @Override
    public void submit(
        Command command,
        @Nullable Series series,
        Consumer<Outcome> applied,
        Consumer<Outcome> outcome) {
      var submission = new Submission(this, command, outcome, series == null || !series.isOffered);
      submission.series = series;
      submission.applied = applied;
      add(submission);
    }

    private void add(Submission submission) {
      gathered.add(submission);
      if (submission.isOffered()) {
        offeredInTurn += submission.bytes();
      } else {
        submittedInTurn += submission.bytes();
      }
    }

    @Override
    public void submitLater(Command command, Consumer<Outcome> outcome) {
      gathered.add(new Submission(this, command, outcome, false));
    }

    @Override
    public boolean offer(Command.RecordMessage command, Consumer<Outcome> outcome) {
      if (!canOffer()) {
        return false;
      }
      add(new Submission(this, command, outcome, false));
      return true;
    }

    @Override
    public boolean canOffer() {
      return offeredBytes.get() + offeredInTurn <= OFFERED_BYTES_MAX;
    }

    @Override
    public void readStream(
        long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page) {
      var read = new Read<>(this, true, state -> state.readStream(stream, from, bytesMax), page);
      read.needsSync = true;
      gathered.add(read);
    }

    @Override
    public void readStreamInTurn(
        long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page) {
      var read = new Read<>(this, true, state -> state.readStream(stream, from, bytesMax), page);
      read.needsSync = true;
      read.size = blocks -> blocks.stream().mapToLong(block -> block.bytes().length).sum();
      gathered.add(read);
    }

    @Override
    public void readSyncedStream(
        long stream, long from, long bytesMax, Consumer<List<StreamBlock>> page) {
      gathered.add(new Read<>(this, true, state -> state.readStream(stream, from, bytesMax), page));
    }

    @Override
    public void readQueue(
        String clientId,
        long fromSequence,
        int entriesMax,
        long bytesMax,
        Consumer<List<QueueEntry>> page) {
      readPage(
          true,
          state -> state.readQueue(clientId, fromSequence, entriesMax, bytesMax),
          Requests::bytesOfEntries,
          page);
    }

    @Override
    public void readShared(
        SubscriptionFilter filter,
        long fromSequence,
        int entriesMax,
        long bytesMax,
        Consumer<List<QueueEntry>> page) {
      readPage(
          false,
          state -> state.readShared(filter, fromSequence, entriesMax, bytesMax),
          Requests::bytesOfEntries,
          page);
    }

    @Override
    public void readRetained(
        String filter, @Nullable String after, int limit, Consumer<RetainedPage> page) {
      readRetainedPage(
          state -> state.readRetained(filter, after, limit),
          found -> bytesOf(found.messages()),
          page);
    }

    @Override
    public void readRetained(
        List<RetainedQuery> queries, int limit, Consumer<List<RetainedPage>> found) {
      readRetainedPage(
          state -> state.readRetained(queries, limit),
          all -> all.stream().mapToLong(page -> bytesOf(page.messages())).sum(),
          found);
    }

    /// Reads a page of retained messages. The read waits for the commands in flight, so that a node
    /// that is behind does not return stale values.
    private <T> void readRetainedPage(
        Function<State, T> query, ToLongFunction<T> size, Consumer<T> answer) {
      readPage(false, query, size, answer);
    }

    private <T> void readPage(
        boolean isImmediate, Function<State, T> query, ToLongFunction<T> size, Consumer<T> answer) {
      var read = new Read<>(this, isImmediate, query, answer);
      read.size = size;
      gathered.add(read);
    }

    @Override
    public void catchUp() {
      var read = new Read<>(this, false, unused -> true, unused -> {});
      read.needsSync = true;
      gathered.add(read);
    }

    @Override
    public <T> void look(Function<KeptState, T> query, Consumer<T> answer) {
      gathered.add(new Read<>(this, false, query, answer));
    }

    @Override
    public <T> void lookNow(Function<KeptState, T> query, Consumer<T> answer) {
      gathered.add(new Read<>(this, true, query, answer));
    }

    @Override
    public void flush() {
      if (gathered.isEmpty()) {
        return;
      }
      List<Request> batch = gathered;
      gathered = new ArrayList<>();
      count(batch, 1);
      offeredInTurn = 0;
      submittedInTurn = 0;
      boolean canWait = areOnlyAcknowledgements(batch);
      arrived.add(batch);
      // Read isPolling only after adding the batch. Then either the last poll of the applier finds
      // the batch, or this thread sees that polling has stopped and wakes the apply
      // thread.
      if (!canWait || !isPolling) {
        wake();
      }
    }

    @Override
    public boolean isNearLimit() {
      return isNearLimit;
    }

    @Override
    public boolean isCongested() {
      return waiting.get() > CONGESTED_AT || waitingBytes.get() + submittedInTurn > CONGESTED_BYTES;
    }
  }
}

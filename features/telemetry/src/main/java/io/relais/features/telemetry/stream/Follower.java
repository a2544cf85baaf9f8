package io.relais.features.telemetry.stream;

import static java.util.Objects.requireNonNullElseGet;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.Lane;
import io.relais.connectors.Destination;
import io.relais.connectors.aside.SetAsideStore;
import io.relais.features.telemetry.alarm.ValueAlarms;
import io.relais.rules.Failures;
import io.relais.rules.LastError;
import io.relais.rules.history.History;
import io.relais.rules.history.PointSize;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.rules.rule.Unreadable;
import io.relais.rules.sink.StreamBatch;
import io.relais.runtime.Backoff;
import io.relais.runtime.Clock;
import io.relais.runtime.OutageLog;
import io.relais.runtime.Retry;
import io.relais.runtime.Worker;
import io.relais.runtime.delivery.Action;
import io.relais.runtime.delivery.Answer;
import io.relais.runtime.delivery.DeliveryMachine;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.storage.Command;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Delivers the messages that the store has recorded for a set of data rules to one sink. It reads
/// messages, converts them to points, writes the points, and then saves its read offset in the
/// store. If the sink fails, the messages wait in the store, and the follower's thread sleeps.
///
/// Owner: the follower's thread. Any thread may call the non-private methods, except those of
/// `Worker.Task`. Limits: one page of [#PAGE_BYTES] and one batch of about [#BATCH_BYTES] in
/// memory.
public final class Follower implements Worker.Task {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
  private static final long PAGE_BYTES = 1 << 20;
  static final long BATCH_BYTES = 6 << 20;

  /// The maximum number of rules that write their first batch in one pass over the rules. A rule's
  /// first batch may have to create its measurement, which delays the other rules.
  private static final int FIRST_BATCHES_MAX = 64;

  private static final Duration IDLE = Duration.ofMillis(50);
  // The pause while there are no rules. It is short because Sink.maintain must run several times
  // per second.
  private static final Duration WITHOUT_RULES = Duration.ofMillis(300);
  // The pause while the sink is the history and is not in use.
  private static final Duration UNUSED_HISTORY = Duration.ofSeconds(2);
  private static final Duration PROBE_PAUSE = Duration.ofMillis(100);

  /// The settings for delivering the stored messages of data rules to one sink.
  ///
  /// @param name the name of the sink
  /// @param key the name under which the store keeps the sink's read offset for each rule
  /// @param isOnDuty whether this node currently writes to the sink
  /// @param forcesSyncs whether new messages are read immediately, although that forces the store
  ///   to sync to disk before its sync interval has passed
  public record Task(
      String name,
      String key,
      int batchPoints,
      Duration batchTime,
      BooleanSupplier isOnDuty,
      boolean forcesSyncs) {
    public Task(
        String name, String key, int batchPoints, Duration batchTime, BooleanSupplier isOnDuty) {
      this(name, key, batchPoints, batchTime, isOnDuty, false);
    }
  }

  /// A hook that may replace the contents of the sink between two batches.
  public interface Repair {
    /// @return whether the contents of the sink were replaced
    boolean poll() throws IOException, InterruptedException;
  }

  /// The result of one attempt to write a batch.
  ///
  /// @param send the range of messages that was actually sent, which can be smaller than the range
  ///   that the [DeliveryMachine] asked for
  /// @param commit updates the counters, and advances the offset past the batch
  private record Attempt(Action.Send send, Answer answer, Commit commit) {}

  private interface Commit {
    /// @throws IOException if refused messages cannot be set aside, so that the offset must stay
    void run() throws IOException, InterruptedException;
  }

  /// A batch that is ready to be written.
  ///
  /// @param correction the batch's only message if that message deletes or replaces data that the
  ///   sink already has, and otherwise null
  private record Prepared(
      Place place,
      Action.Send send,
      Batch batch,
      BatchResult result,
      int points,
      long unread,
      long bytes,
      StreamBlock.@Nullable Entry correction) {}

  /// The sink's read offset and delivery state for the stored messages of one data rule.
  private final class Place {
    final long stream;
    final ActiveRule active;
    final EntryReader reader;
    final NamedFilter filter;
    final DeliveryMachine delivery =
        new DeliveryMachine(clock, Backoff.DEFAULT, PROBE_PAUSE, Backoff.jitter(clock));
    // The commit actions of finished batches, keyed by each batch's end offset. They wait here
    // until all earlier batches have finished.
    final TreeMap<Long, Commit> commits = new TreeMap<>();
    final Retry failedCommit = new Retry(clock, Backoff.DEFAULT);
    final Retry failedDeletion = new Retry(clock, Backoff.DEFAULT);
    // messages read from the store; cleared after each write of this rule, to save memory
    final ArrayDeque<StreamBlock.Entry> page = new ArrayDeque<>();
    long end; // the offset (exclusive) up to which ReadSchedule allows reading
    boolean isEndSynced;
    boolean hasSinkOffset;
    boolean triesAlone;
    boolean couldSkip;
    long dueNanos = clock.nanos();
    volatile long offset;
    volatile long upToMillis;
    volatile long deletedBelow; // see `deleteAhead`

    Place(long stream, ActiveRule active) {
      this.stream = stream;
      this.active = active;
      TextFields known =
          sink instanceof History || sink instanceof ValueAlarms
              ? null
              : textFields.of(active.rule().name());
      this.reader = new EntryReader(active, stream, sink, store.births(), known);
      this.filter = new NamedFilter(active.rule().filter());
    }

    Action next() {
      if (failedCommit.problem() != null) {
        return Action.IDLE;
      }
      return failures.wantsSkip() ? delivery.nextToSkip() : delivery.next();
    }

    @Nullable String outage() {
      String problem = failedCommit.problem();
      return problem == null ? delivery.outage() : problem;
    }
  }

  public final Task task;
  public final Failures failures;
  public final ReadSchedule schedule;
  private final Clock clock;
  private final OutageLog outage;
  private final Sink sink;
  private final Repair repair;
  private final @Nullable RefusedMessages refused;
  private final @Nullable RefusalMarks marks;
  private final StoredTextFields textFields;
  private final Store store;
  private final Lane lane;
  private final Worker worker;
  // the end offset of each data rule's stored messages when this object was created, by stream ID
  private final Map<Long, Long> endsAtStart = new HashMap<>();
  private final Map<String, Place> places = new ConcurrentHashMap<>(); // by rule
  private final Retry upkeep;
  private volatile List<ActiveRule> rules;
  private volatile Set<ActiveRule> retired = Set.of();
  private volatile @Nullable LastError lastError;
  private volatile @Nullable LastError lastRejection;
  private volatile long wokenNanos;
  private volatile boolean hasStarted;

  /// @param sink the sink, which is closed when the follower stops
  public Follower(Task task, Sink sink, Store store, Clock clock) {
    this(task, sink, store, clock, () -> false, true);
  }

  /// Creates a follower for a destination inside this node, which never refuses a message. So it
  /// sets nothing aside, and a skip drops the message.
  public Follower(Task task, Sink sink, Store store, Clock clock, Repair repair) {
    this(task, sink, store, clock, repair, false);
  }

  private Follower(
      Task task, Sink sink, Store store, Clock clock, Repair repair, boolean setsAside) {
    this.clock = clock;
    this.failures = new Failures(clock);
    this.upkeep = new Retry(clock, Backoff.DEFAULT);
    this.wokenNanos = clock.nanos() - task.batchTime.toNanos();
    this.repair = repair;
    this.task = task;
    this.outage = new OutageLog(LOG, "sink " + task.name);
    this.sink = sink;
    this.store = store;
    this.schedule = new ReadSchedule(store, clock, task);
    this.rules = List.of();
    this.lane = store.lane(Runnable::run);
    this.textFields = new StoredTextFields(task.key, store, lane);
    var setAside = new SetAsideStore(store, lane, new Destination(Destination.SINK, task.name));
    this.marks = setsAside ? RefusalMarks.of(sink, task.key, store) : null;
    this.refused =
        setsAside
            ? new RefusedMessages(task, sink, store, setAside, clock, this::forOperators)
            : null;
    store.streams().all().forEach(stream -> endsAtStart.put(stream.id(), stream.next()));
    this.worker = Worker.platform("sink-" + task.name, this);
  }

  /// Sets the rules. The first call starts the thread.
  public void follow(List<ActiveRule> newRules) {
    setRules(newRules);
    if (!hasStarted) {
      hasStarted = true;
      worker.start();
    }
    worker.wake();
  }

  /// Sets the [RetiredRules], which are not among the [#rules].
  public void retire(List<ActiveRule> removed) {
    retired = Set.copyOf(removed);
    worker.wake();
  }

  /// Whether this follower may still write messages of a rule.
  public boolean isFollowing(String rule) {
    return places.keySet().stream().anyMatch(rule::equalsIgnoreCase);
  }

  void setRules(List<ActiveRule> newRules) {
    rules = newRules;
  }

  @Override
  public Duration step() throws InterruptedException {
    long startNanos = clock.nanos();
    Duration pause = ignoresWakes() ? task.batchTime : IDLE;
    if (turn()) {
      return Duration.ZERO;
    }
    if (rules.isEmpty() && retired.isEmpty()) {
      return sink instanceof History history && !history.isUsed() ? UNUSED_HISTORY : WITHOUT_RULES;
    }
    // On a quiet node, waking up costs more than writing. A long turn means that the sink has
    // maintenance to do.
    if (schedule.isQuietFor(task.batchTime) && clock.nanos() - startNanos < IDLE.toNanos()) {
      pause = task.batchTime;
    }
    // Pause longer if there are many rules, because checking thousands of them takes time.
    return pause.multipliedBy(1 + rules.size() / 200);
  }

  /// Whether to ignore wake-ups, because the thread was already woken less than `task.batchTime`
  /// ago. One wake-up per batch is enough.
  private boolean ignoresWakes() {
    return clock.nanos() - wokenNanos < task.batchTime.toNanos();
  }

  @Override
  public void onStop() {
    sink.close();
  }

  /// Processes at most one page of stored messages per data rule, so that a rule with many waiting
  /// messages does not hold up the other rules.
  ///
  /// @return whether more messages may be waiting
  private boolean turn() throws InterruptedException {
    if (upkeep.isDue()) {
      maintain();
    }
    List<ActiveRule> current = task.isOnDuty.getAsBoolean() ? withRetired() : List.of();
    Set<String> followed = new HashSet<>();
    boolean hasWritten = false;
    int firstBatches = 0;
    List<Place> small = new ArrayList<>();
    schedule.beginTurn();
    for (ActiveRule active : current) {
      long checkedMillis = clock.millis();
      StreamState stream = store.streams().get(active.rule().name());
      StreamState.Position stored = stream == null ? null : stream.followers().get(task.key);
      if (stream == null || stored == null || worker.isStopped()) {
        continue;
      }
      followed.add(stream.name());
      Place place = place(active, stream, stored);
      if (place.offset >= stream.next() && store.hasQuorum()) {
        place.upToMillis = checkedMillis;
      }
      long waiting = place.end - place.offset;
      boolean isDue =
          schedule.isRequested(stream, place.offset)
              || waiting >= task.batchPoints
              // An entry of an import or of /write has thousands of points.
              || sink instanceof History
                  && waiting > 0
                  && schedule.isBacklogLarge(stream, place.offset)
              || waiting > 0 && clock.nanos() - place.dueNanos >= 0;
      if (isDue
          && sink instanceof History
          && current.size() > 1
          && stream.bytes() < PAGE_BYTES / 16
          && !place.triesAlone
          && place.delivery.problem() == null) {
        if (place.hasSinkOffset || firstBatches++ < FIRST_BATCHES_MAX) {
          small.add(place);
        }
      } else if (isDue) {
        hasWritten |= writePage(place);
      }
      hasWritten |= deleteAhead(place);
    }
    writeTogether(small);
    places.keySet().retainAll(followed);
    hasWritten |= retryRefused();
    failures.setWaiting(
        isWaiting(), firstProblem(place -> place.failedCommit.problem()).orElse(null));
    if (!worker.isStopped() && task.isOnDuty.getAsBoolean()) {
      outage.update(problem());
    }
    return hasWritten || firstBatches > FIRST_BATCHES_MAX;
  }

  private List<ActiveRule> withRetired() {
    Set<ActiveRule> removed = retired;
    return removed.isEmpty()
        ? rules
        : Stream.concat(rules.stream(), removed.stream()).distinct().toList();
  }

  private boolean retryRefused() throws InterruptedException {
    return refused != null
        && task.isOnDuty.getAsBoolean()
        && !worker.isStopped()
        && refused.retry(rules, this::isPaused);
  }

  private boolean isPaused(String rule) {
    Place place = places.get(rule);
    return place != null && place.delivery.state() == DeliveryMachine.State.PAUSED;
  }

  private void maintain() throws InterruptedException {
    try {
      sink.maintain();
      if (repair.poll()) {
        places.clear();
        endsAtStart.clear();
      }
      upkeep.onSuccess();
    } catch (IOException | RuntimeException e) {
      String problem = forOperators(e);
      lastError = new LastError(problem, clock.instant());
      upkeep.onFailure(problem);
      // A plugin's sink may have been replaced, and a new sink must be asked for its offsets first.
      places.values().forEach(place -> place.hasSinkOffset = false);
    }
  }

  private Place place(ActiveRule active, StreamState stream, StreamState.Position stored)
      throws InterruptedException {
    Place place = places.get(stream.name());
    // Use the larger offset. The offset saved in the store is ahead of the offset in memory if the
    // store has deleted messages, or if another node has written them to the sink.
    long offset =
        place == null || place.stream != stream.id()
            ? stored.offset()
            : Math.max(stored.offset(), place.offset);
    if (place == null || place.stream != stream.id() || !place.active.equals(active)) {
      place = new Place(stream.id(), active);
      place.end = stream.next();
      places.put(stream.name(), place);
    }
    place.offset = offset;
    // Stop before the messages that arrived while the sink was paused. When the store learns that
    // the sink is there, it moves the offset past them.
    place.end =
        Math.min(
            Math.max(place.end, schedule.end(stream, offset)),
            stream.skippedBy(task.key).firstInside(offset));
    if (retired.contains(active) && stream.isActive(task.key)) {
      // Another node still requests the stream, and may be down. Write only what another history
      // has, so that all leave the stream at the same offset.
      place.end = Math.max(offset, Math.min(place.end, furthestHistory(stream)));
    }
    place.isEndSynced = !store.isShared() && place.end <= store.streams().syncedOffset(stream);
    place.delivery.onQueued(offset, place.end);
    commit(place);
    return place;
  }

  private static long furthestHistory(StreamState stream) {
    return stream.followers().entrySet().stream()
        .filter(follower -> Rule.isHistory(follower.getKey()))
        .mapToLong(follower -> follower.getValue().offset())
        .max()
        .orElse(0);
  }

  /// Advances the offset past all consecutive finished messages. The sink may accept a batch before
  /// earlier batches.
  private void commit(Place place) throws InterruptedException {
    place.delivery.onRemoved(place.offset);
    place.commits.headMap(place.offset, true).clear();
    try {
      while (place.commits.floorKey(place.delivery.first()) != null && place.failedCommit.isDue()) {
        place.commits.firstEntry().getValue().run();
        place.commits.pollFirstEntry();
        place.failedCommit.onSuccess();
      }
      if (place.commits.isEmpty()) {
        place.failedCommit.onSuccess(); // another node, or a limit, has moved the offset
      }
    } catch (IOException e) {
      place.failedCommit.onFailure(forOperators(e));
      lastError = new LastError(forOperators(e), clock.instant());
    }
    if (place.couldSkip != place.delivery.canSkip()) {
      place.couldSkip = place.delivery.canSkip();
      // An operator's pending request to skip a message was meant for an earlier outage.
      failures.cancelSkip();
    }
  }

  private String forOperators(Exception failure) {
    if (failure instanceof IOException) {
      return requireNonNullElseGet(failure.getMessage(), failure::toString);
    }
    LOG.error(
        "The sink {} is failing because of an internal error; its messages remain queued",
        task.name,
        failure);
    return "An internal error occurred; see the log";
  }

  /// @return whether a write was attempted
  private boolean writePage(Place place) throws InterruptedException {
    long startNanos = clock.nanos();
    boolean hasTried = false;
    place.triesAlone = false;
    while (place.next() instanceof Action.Send send) {
      long attemptNanos = clock.nanos();
      Attempt attempt = attempt(place, send);
      if (attempt == null) {
        break;
      }
      hasTried = true;
      onAnswer(place, attempt, attemptNanos);
      boolean pageContinues =
          !place.page.isEmpty() && place.page.getFirst().offset() == place.offset;
      if (!pageContinues || worker.isStopped() || !task.isOnDuty.getAsBoolean()) {
        break;
      }
    }
    place.page.clear();
    if (place.offset >= place.end) {
      place.dueNanos = startNanos + task.batchTime.toNanos();
    }
    return hasTried;
  }

  /// While the history cannot write points, applies the deletions that wait behind those points,
  /// because a deletion may be what makes room for them. The history then has only points that
  /// precede the deletion. Each deletion is applied again in its turn, to the points that waited.
  ///
  /// @return whether more messages remain to be searched
  private boolean deleteAhead(Place place) throws InterruptedException {
    if (!(sink instanceof History) || place.delivery.problem() == null) {
      place.failedDeletion.onSuccess();
      return false;
    }
    long from = Math.max(place.offset, place.deletedBelow);
    if (from >= place.end || !place.failedDeletion.isDue()) {
      return false;
    }
    try {
      if (!read(place, from, place.end)) {
        place.deletedBelow = place.end;
      }
      for (StreamBlock.Entry entry : place.page) {
        if (entry.offset() >= place.end) {
          break;
        }
        if (DeletionEntry.isIn(entry.message()) && !hasPassed(place, entry)) {
          place.reader.delete(entry);
        }
        place.deletedBelow = entry.offset() + 1;
      }
      place.failedDeletion.onSuccess();
      return place.deletedBelow < place.end;
    } catch (IOException | RuntimeException e) {
      place.failedDeletion.onFailure(forOperators(e));
      return false;
    } finally {
      place.page.clear();
    }
  }

  /// Whether the sink has processed a message, and so may have later points. See [#offsetOfSink].
  private boolean hasPassed(Place place, StreamBlock.Entry entry) throws IOException {
    return entry.offset() < endsAtStart.getOrDefault(place.stream, Long.MAX_VALUE)
        && entry.offset() < sink.offset(place.active.rule().name(), place.stream);
  }

  /// @return null if the sink already has these messages, or if the store no longer has them
  private @Nullable Attempt attempt(Place place, Action.Send send) throws InterruptedException {
    Action.Send sent = send;
    try {
      if (skipsStored(place) || !read(place, send.from(), send.below())) {
        return null;
      }
      Prepared prepared = prepare(place, send);
      sent = prepared.send;
      return write(prepared);
    } catch (IOException | RuntimeException e) {
      // ask the sink for its offset again, as it may have stored the batch despite the error
      place.hasSinkOffset = false;
      Answer answer =
          e instanceof Sink.TryLater later
              ? new Answer.NotNow(forOperators(e), later.pause())
              : new Answer.NoAnswer(forOperators(e));
      return new Attempt(sent, answer, () -> {});
    }
  }

  /// Advances the offset past the messages that the sink already has.
  ///
  /// @return whether any messages were skipped
  private boolean skipsStored(Place place) throws IOException {
    long sinkOffset = place.hasSinkOffset ? 0 : offsetOfSink(place);
    if (sinkOffset <= place.offset) {
      return false;
    }
    advance(place, followed(place, sinkOffset, 0, 0, 0));
    return true;
  }

  private void onAnswer(Place place, Attempt attempt, long startNanos) throws InterruptedException {
    place.delivery.onSent(attempt.send);
    place.delivery.onTimed(
        attempt.send, attempt.answer, Duration.ofNanos(clock.nanos() - startNanos));
    switch (place.delivery.onAnswer(attempt.send, attempt.answer)) {
      case SETTLE -> place.commits.put(attempt.send.below(), attempt.commit);
      case SKIP -> skipFirst(place, ((Answer.Failure) attempt.answer).reason());
      case KEEP -> {
        String problem = place.delivery.problem();
        if (problem != null) {
          lastError = new LastError(problem, clock.instant());
          place.active.errors().onSinkError(task.name, problem);
        }
      }
    }
    commit(place);
    if (place.delivery.problem() != null) {
      failures.setWaiting(true);
    }
  }

  private boolean isWaiting() {
    return places.values().stream().anyMatch(place -> place.delivery.problem() != null);
  }

  private Optional<String> firstProblem(Function<Place, @Nullable String> problem) {
    return places.values().stream().map(problem).filter(Objects::nonNull).findFirst();
  }

  private void skipFirst(Place place, String reason) throws InterruptedException {
    failures.takeSkip();
    long below = place.offset + 1;
    List<BatchResult.Refusal> skipped = new ArrayList<>();
    if (read(place, place.offset, below)) {
      StreamBlock.Entry entry = place.page.remove();
      failures.onSkipped(entry.message().topic(), entry.message().payload(), reason);
      skipped.add(new BatchResult.Refusal(entry, reason, List.of()));
    }
    place.commits.put(below, advancing(place, skipped, followed(place, below, 0, 0, 1)));
  }

  /// Returns the offset up to which the sink has the data rule's messages. After a crash, this can
  /// be ahead of the offset that the store has recorded for the sink.
  ///
  /// The result is capped at the offset at which the rule's stored messages ended at startup. A
  /// sink can be beyond that offset only if the store was restored from a backup. The store then
  /// reuses those offsets for new messages, which must not be skipped.
  private long offsetOfSink(Place place) throws IOException {
    long sinkOffset = sink.offset(place.active.rule().name(), place.stream);
    long end = endsAtStart.getOrDefault(place.stream, Long.MAX_VALUE);
    place.hasSinkOffset = true;
    if (sinkOffset <= end) {
      endsAtStart.remove(place.stream);
    }
    boolean mayHideRefusal = marks != null && place.offset < marks.below(place.stream);
    return mayHideRefusal ? 0 : Math.min(sinkOffset, Math.min(end, place.end));
  }

  /// Ensures that the buffered messages in `place.page` begin within the given range of offsets,
  /// reading from the store if necessary.
  ///
  /// @return false if the store has deleted that range
  private boolean read(Place place, long from, long below) throws InterruptedException {
    ArrayDeque<StreamBlock.Entry> page = place.page;
    if (page.isEmpty() || page.getFirst().offset() != from) {
      var answer = new ArrayBlockingQueue<List<StreamBlock>>(1);
      if (place.isEndSynced) {
        lane.readSyncedStream(place.stream, from, PAGE_BYTES, answer::add);
      } else {
        lane.readStream(place.stream, from, PAGE_BYTES, answer::add);
      }
      lane.flush();
      page.clear();
      answer.take().forEach(block -> page.addAll(block.entries()));
      page.removeIf(entry -> entry.offset() < from);
    }
    return !page.isEmpty() && page.getFirst().offset() < below;
  }

  private Prepared prepare(Place place, Action.Send send) {
    ArrayDeque<StreamBlock.Entry> entries = place.page;
    StreamBlock.Entry first = entries.getFirst();
    StreamBlock.Entry last = first;
    List<Point> points = new ArrayList<>();
    long bytes = 0;
    long unread = 0;
    int count = 0;
    List<Batch.Entry> messages = new ArrayList<>();
    boolean corrects = place.reader.isCorrection(first);
    long logTimeOffset = store.logTimeMillis() - clock.millis();
    while (!entries.isEmpty()
        && entries.getFirst().offset() < send.below()
        && count < task.batchPoints
        && bytes < BATCH_BYTES
        && (corrects
            ? entries.getFirst().offset() == first.offset()
            : !place.reader.isCorrection(entries.getFirst()))) {
      last = entries.remove();
      try {
        List<Point> read = place.reader.read(last);
        if (read == null) {
          continue;
        }
        messages.add(
            new StreamBatch.Recorded(
                last, place.filter, read, last.arrivalMillis() + logTimeOffset, List.of()));
        count += sink.needsPoints() ? read.size() : 1;
        for (Point point : read) {
          points.add(point);
          bytes += PointSize.of(point);
        }
      } catch (Unreadable problem) {
        unread++;
        place.active.errors().onUnreadable(last, problem);
      }
    }
    var batch =
        new StreamBatch(
            place.active.rule().name(),
            place.stream,
            first.offset(),
            last.offset() + 1,
            first.arrivalMillis(),
            last.arrivalMillis(),
            points,
            messages,
            place.active.rule().isDatabase(),
            false);
    return new Prepared(
        place,
        send.limit(batch.nextOffset() - send.from()),
        batch,
        new BatchResult(batch, marks == null ? () -> {} : () -> marks.mark(batch)),
        count,
        unread,
        bytes,
        corrects ? first : null);
  }

  private void writeTogether(List<Place> all) throws InterruptedException {
    long due = clock.nanos() + task.batchTime.toNanos();
    for (Iterator<Place> left = all.iterator(); left.hasNext() && !worker.isStopped(); ) {
      List<Prepared> group = new ArrayList<>();
      long startNanos = clock.nanos();
      try {
        for (long bytes = 0; left.hasNext() && bytes < BATCH_BYTES; ) {
          Place place = left.next();
          if (!skipsStored(place)
              && place.next() instanceof Action.Send send
              && read(place, send.from(), send.below())) {
            place.triesAlone = place.reader.isCorrection(place.page.getFirst());
            if (!place.triesAlone) {
              group.add(prepare(place, send));
              bytes += group.getLast().bytes;
            }
          }
          place.page.clear();
          place.dueNanos = due;
        }
        ((History) sink)
            .write(
                group.stream()
                    .map(prepared -> new History.Write(prepared.batch, prepared.result))
                    .toList());
      } catch (IOException | RuntimeException e) {
        lastError = new LastError(forOperators(e), clock.instant());
        for (Place place : all) {
          place.hasSinkOffset = false;
          place.triesAlone = true;
        }
        return;
      }
      for (Prepared prepared : group) {
        onAnswer(prepared.place, written(prepared), startNanos);
      }
    }
  }

  private Attempt write(Prepared prepared) throws IOException, InterruptedException {
    if (prepared.correction == null) {
      sink.write(prepared.batch, prepared.result);
    } else {
      prepared.place.reader.correct(prepared.correction, prepared.batch, prepared.result);
    }
    return written(prepared);
  }

  private Attempt written(Prepared prepared) {
    Place place = prepared.place;
    Batch batch = prepared.batch;
    BatchResult result = prepared.result;
    endsAtStart.remove(place.stream);
    List<BatchResult.Refusal> refusals = result.refusals();
    long written = result.accepted(prepared.points);
    Commit advance =
        advancing(
            place,
            refusals,
            followed(place, batch.nextOffset(), prepared.unread, written, result.rejected));
    Commit commit =
        () -> {
          advance.run();
          place.upToMillis = batch.lastMillis();
          String reason = result.reason;
          if (reason != null) {
            lastError = new LastError(reason, clock.instant());
            lastRejection = lastError;
            place.active.errors().onRejected(task.name, reason);
          }
          for (BatchResult.Refusal refusal : refusals) {
            var message = refusal.entry().message();
            failures.onRefused(message.topic(), message.payload(), refusal.reason());
          }
        };
    return new Attempt(prepared.send, answer(prepared.send, result, prepared.points), commit);
  }

  private static Answer answer(Action.Send send, BatchResult result, int points) {
    String refusal = result.firstRefusal();
    if (refusal != null) {
      return result.refused < points ? Answer.TAKEN_IN_PART : new Answer.Refused(refusal);
    }
    if (points == 0 && send.purpose() == Action.Purpose.PROBE) {
      return new Answer.Refused("An empty batch does not show whether the sink accepts data");
    }
    return Answer.TAKEN;
  }

  private Command.Followed followed(
      Place place, long offset, long unread, long written, long rejected) {
    return new Command.Followed(place.stream, task.key, offset, unread, written, rejected);
  }

  private Commit advancing(
      Place place, List<BatchResult.Refusal> refusals, Command.Followed followed) {
    if (refused == null || refusals.isEmpty()) {
      return () -> advance(place, followed);
    }
    RefusedMessages.GivenUp givenUp =
        refused.giveUp(place.active, place.reader, refusals, followed);
    return () -> {
      givenUp.settle();
      place.offset = followed.offset();
    };
  }

  private void advance(Place place, Command.Followed followed) {
    place.offset = followed.offset();
    lane.submitLater(followed, unused -> {});
    lane.flush();
  }

  // ---- for other threads

  /// Wakes the sink's thread, so that it checks for new messages immediately if the sink has a
  /// short batch time.
  public void wake() {
    if (!ignoresWakes()) {
      wokenNanos = clock.nanos();
      worker.wake();
    }
  }

  /// Like [#wake], for a caller that waits until the backlog has shrunk.
  public void wakeNow() {
    worker.wake();
  }

  /// Requests an immediate write to the sink of the messages that are delayed only to save disk
  /// syncs.
  ///
  /// @param isChosen selects data rules by name
  /// @param includesUnsynced whether to also make the store sync its newest messages
  /// @return a condition that becomes true when there is nothing more to wait for
  public BooleanSupplier flush(Predicate<String> isChosen, boolean includesUnsynced) {
    Map<Long, Long> ends = new HashMap<>(); // by stream
    for (ActiveRule active : rules) {
      String name = active.rule().name();
      StreamState stream = isChosen.test(name) ? store.streams().get(name) : null;
      if (stream != null) {
        long end = includesUnsynced ? stream.next() : store.streams().syncedOffset(stream);
        long offset = storedOffset(stream.id());
        if (offset < end && !schedule.isBacklogLarge(stream, offset)) {
          schedule.request(stream, end);
          ends.put(stream.id(), end);
        }
      }
    }
    if (!ends.isEmpty()) {
      worker.wake();
    }
    return () -> {
      ends.entrySet().removeIf(end -> storedOffset(end.getKey()) >= end.getValue());
      return ends.isEmpty() || worker.isStopped() || problem() != null;
    };
  }

  /// Requests that all messages now stored in `stream` be written to the sink, however many are
  /// waiting.
  ///
  /// @return a condition that becomes true when there is nothing more to wait for
  public BooleanSupplier request(StreamState stream) {
    if (!hasWritten(stream)) {
      schedule.request(stream, stream.next());
      worker.wake();
    }
    return () -> hasWritten(stream) || worker.isStopped() || problem() != null;
  }

  /// Requests the last messages of a rule that no longer sends to this sink.
  ///
  /// @return whether there is nothing more to wait for
  public boolean finish(String rule) {
    StreamState stream = store.streams().get(rule);
    if (stream == null
        || !(stream.isActive(task.key) || stream.waiting(task.key) > 0)
        || !task.isOnDuty.getAsBoolean()
        || failures.isWaiting()) {
      return true;
    }
    schedule.request(stream, stream.next());
    worker.wake();
    return false;
  }

  /// Whether the sink has all messages that were stored when `stream` was read.
  public boolean hasWritten(StreamState stream) {
    Place place = places.get(stream.name());
    return (place != null && place.stream == stream.id() && place.offset >= stream.next())
        || storedOffset(stream.id()) >= stream.next();
  }

  /// Whether the history has applied all deletions that were stored when `stream` was read, even if
  /// it cannot write the points before them.
  ///
  /// @throws IOException if the history cannot delete either
  public boolean hasDeleted(StreamState stream) throws IOException {
    if (hasWritten(stream)) {
      return true;
    }
    Place place = places.get(stream.name());
    if (place == null || place.stream != stream.id()) {
      return false;
    }
    String problem = place.failedDeletion.problem();
    if (problem != null) {
      throw new IOException(problem);
    }
    return place.deletedBelow >= stream.next();
  }

  /// Returns the sink's read offset as saved in the store.
  ///
  /// @return `Long.MAX_VALUE` if the store no longer keeps these messages for the sink
  private long storedOffset(long streamId) {
    StreamState stream = store.streams().withId(streamId);
    StreamState.Position position = stream == null ? null : stream.followers().get(task.key);
    return position == null ? Long.MAX_VALUE : position.offset();
  }

  public List<ActiveRule> rules() {
    return rules;
  }

  /// Returns why the sink is currently failing, or null if it is working.
  public @Nullable String problem() {
    return firstProblem(Place::outage)
        .or(() -> Optional.ofNullable(upkeep.problem()))
        .orElse(refused != null && task.isOnDuty.getAsBoolean() ? refused.problem() : null);
  }

  /// Returns why the messages of a rule are waiting for this sink, or null if they are not.
  public @Nullable String problem(String rule) {
    Place place = places.get(rule);
    if (place == null) {
      return null;
    }
    String reason = place.outage();
    return reason == null ? upkeep.problem() : reason;
  }

  @Nullable LastError lastError() {
    return lastError;
  }

  /// Returns why the sink last rejected a point, or null if it has rejected none in the last five
  /// minutes.
  public @Nullable String rejection() {
    LastError last = lastRejection;
    return last != null && last.at().isAfter(clock.instant().minus(Duration.ofMinutes(5)))
        ? last.message()
        : null;
  }

  /// Returns the time up to which the sink has all messages of a rule, by arrival time, or 0 if
  /// that time is not known yet.
  public long upToMillis(String rule) {
    Place place = places.get(rule);
    return place == null ? 0 : place.upToMillis;
  }

  public void stop() {
    worker.close();
  }

  public void awaitEnd(Duration timeout) throws InterruptedException {
    if (!hasStarted) {
      sink.close();
    } else if (!worker.awaitEnd(timeout)) {
      LOG.warn("The sink {} did not stop within {} s", task.name, timeout.toSeconds());
    }
  }
}

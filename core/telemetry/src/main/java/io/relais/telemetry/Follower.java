package io.relais.telemetry;

import io.relais.cluster.Lane;
import io.relais.cluster.Store;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.storage.Command;
import io.relais.storage.StreamBlock;
import io.relais.storage.StreamState;
import io.relais.telemetry.rule.NamedFilter;
import io.relais.telemetry.rule.PointReader;
import io.relais.telemetry.rule.Unreadable;
import io.relais.telemetry.sink.StreamBatch;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Brings the streams of some rules to one sink: reads messages, turns them into points, writes
/// these, and then moves its offset in the store. If the sink fails, the messages wait in the
/// store, and this thread sleeps.
///
/// Owner: its thread. Any thread may call the methods that are not private. Limits: one page of
/// [#PAGE_BYTES] and one batch of about [#BATCH_BYTES] in memory.
final class Follower {
  private static final Logger LOG = LoggerFactory.getLogger(Follower.class);
  private static final long PAGE_BYTES = 1 << 20;
  private static final long BATCH_BYTES = 6 << 20;
  private static final long IDLE_MILLIS = 50;
  private static final long NANOS_PER_MILLI = 1_000_000;

  /// @param name of the sink
  /// @param key its name in streams
  /// @param isOnDuty whether this node writes to the sink now
  record Task(
      String name, String key, int batchPoints, Duration batchTime, BooleanSupplier isOnDuty) {}

  /// Can replace the contents of the sink between two batches.
  interface Repair {
    /// @return whether it has done so
    boolean look() throws IOException, InterruptedException;
  }

  /// The place in the stream of one rule.
  private static final class Place {
    final long stream;
    final ActiveRule active;
    final PointReader reader;
    final NamedFilter filter;
    final Retry retry = new Retry();
    boolean hasAskedSink;
    long dueNanos = System.nanoTime();
    volatile long offset;
    volatile long upToMillis;

    Place(long stream, ActiveRule active) {
      this.stream = stream;
      this.active = active;
      this.reader = new PointReader(active.rule());
      this.filter = new NamedFilter(active.rule().filter());
    }
  }

  final Task task;
  private final Sink sink;
  private final Repair repair;
  private final Store store;
  private final Lane lane;
  private final Thread thread;
  private final Map<Long, Long> endsAtStart = new HashMap<>(); // by stream
  private final Map<String, Place> places = new ConcurrentHashMap<>(); // by rule
  private final Retry upkeep = new Retry();
  private volatile List<ActiveRule> rules;
  private volatile @Nullable LastError lastError;
  private volatile @Nullable LastError lastRejection;
  private volatile boolean stopped;

  /// @param sink is closed when the follower stops
  Follower(Task task, Sink sink, Store store) {
    this(task, sink, store, () -> false);
  }

  Follower(Task task, Sink sink, Store store, Repair repair) {
    this.repair = repair;
    this.task = task;
    this.sink = sink;
    this.store = store;
    this.rules = List.of();
    this.lane = store.lane(Runnable::run);
    store.streams().all().forEach(stream -> endsAtStart.put(stream.id(), stream.next()));
    this.thread =
        Thread.ofPlatform().daemon().name("relais-sink-" + task.name).unstarted(this::run);
  }

  /// Sets the rules. The first call starts the thread.
  void follow(List<ActiveRule> wanted) {
    rules = wanted;
    if (thread.getState() == Thread.State.NEW) {
      thread.start();
    }
  }

  private void run() {
    try (sink) {
      while (!stopped) {
        if (!turn()) {
          TimeUnit.MILLISECONDS.sleep(IDLE_MILLIS);
        }
      }
    } catch (InterruptedException _) {
      LOG.debug("The sink {} stops", task.name);
    }
  }

  /// Gives each rule one page, so that a long backlog does not hold up the other rules.
  ///
  /// @return whether it has written something
  private boolean turn() throws InterruptedException {
    if (upkeep.isDue()) {
      attempt(upkeep, this::maintain);
    }
    List<ActiveRule> current = task.isOnDuty.getAsBoolean() ? rules : List.of();
    Set<String> followed = new HashSet<>();
    boolean hasWritten = false;
    for (ActiveRule active : current) {
      long lookedMillis = System.currentTimeMillis();
      StreamState stream = store.streams().get(active.rule().name());
      StreamState.Position stored = stream == null ? null : stream.followers().get(task.key);
      if (stream == null || stored == null || stopped) {
        continue;
      }
      followed.add(stream.name());
      Place place = place(active, stream, stored);
      long waiting = stream.next() - place.offset;
      if (waiting <= 0 && store.hasQuorum()) {
        place.upToMillis = lookedMillis;
      }
      boolean isDue =
          waiting >= task.batchPoints || waiting > 0 && System.nanoTime() - place.dueNanos >= 0;
      if (isDue && place.retry.isDue()) {
        String problem = attempt(place.retry, () -> writePage(place, stream));
        hasWritten |= problem == null;
        if (problem != null) {
          place.hasAskedSink = false; // it may have stored the batch after all
          active.errors().onSinkError(task.name, problem);
        }
      }
    }
    places.keySet().retainAll(followed);
    return hasWritten;
  }

  private void maintain() throws IOException, InterruptedException {
    sink.maintain();
    if (repair.look()) {
      places.clear();
      endsAtStart.clear();
    }
  }

  private Place place(ActiveRule active, StreamState stream, StreamState.Position stored) {
    Place place = places.get(stream.name());
    // The store is ahead if it has deleted messages, or another node has written them.
    long offset =
        place == null || place.stream != stream.id()
            ? stored.offset()
            : Math.max(stored.offset(), place.offset);
    if (place == null || place.stream != stream.id() || !place.active.equals(active)) {
      place = new Place(stream.id(), active);
      places.put(stream.name(), place);
    }
    place.offset = offset;
    return place;
  }

  private interface Step {
    void run() throws IOException, InterruptedException;
  }

  /// @return why it failed; null: it did not
  private @Nullable String attempt(Retry retry, Step step) throws InterruptedException {
    String before = problem();
    String problem;
    try {
      step.run();
      retry.onSuccess();
      if (before != null && problem() == null) {
        LOG.info("The sink {} works again", task.name);
      }
      return null;
    } catch (IOException e) {
      problem = String.valueOf(e.getMessage());
      if (before == null && !stopped) {
        LOG.warn("The sink {} fails, and its messages wait: {}", task.name, problem);
      }
    } catch (RuntimeException e) {
      problem = "An internal error occurred; see the log";
      LOG.error(
          "The sink {} fails because of an internal error, and its messages wait", task.name, e);
    }
    lastError = LastError.now(problem);
    retry.onFailure(problem);
    return problem;
  }

  private void writePage(Place place, StreamState stream) throws IOException, InterruptedException {
    long begun = System.nanoTime();
    if (!place.hasAskedSink) {
      skipWhatSinkHas(place, stream);
    }
    ArrayDeque<StreamBlock.Entry> entries = read(place);
    while (!entries.isEmpty() && !stopped && task.isOnDuty.getAsBoolean()) {
      writeBatch(place, entries);
    }
    if (place.offset >= stream.next()) {
      place.dueNanos = begun + task.batchTime.toNanos();
    }
  }

  /// After a crash, the history is ahead of its offset in the store. But if it is ahead of the
  /// whole stream, the store comes from a backup, and uses these offsets again for new messages.
  private void skipWhatSinkHas(Place place, StreamState stream) throws IOException {
    long own = sink.offset(stream.name(), stream.id());
    long end = endsAtStart.getOrDefault(stream.id(), Long.MAX_VALUE);
    long offset = Math.min(own, Math.min(end, stream.next()));
    if (offset > place.offset) {
      advance(place, offset, 0, 0, 0);
    }
    place.hasAskedSink = true;
    if (own <= end) {
      endsAtStart.remove(stream.id());
    }
  }

  private ArrayDeque<StreamBlock.Entry> read(Place place) throws InterruptedException {
    var answer = new ArrayBlockingQueue<List<StreamBlock>>(1);
    long from = place.offset;
    lane.readStream(place.stream, from, PAGE_BYTES, answer::add);
    lane.flush();
    var entries = new ArrayDeque<StreamBlock.Entry>();
    answer.take().forEach(block -> entries.addAll(block.entries()));
    entries.removeIf(entry -> entry.offset() < from);
    return entries;
  }

  private void writeBatch(Place place, ArrayDeque<StreamBlock.Entry> entries)
      throws IOException, InterruptedException {
    StreamBlock.Entry first = entries.getFirst();
    StreamBlock.Entry last = first;
    List<Point> points = new ArrayList<>();
    long bytes = 0;
    long unread = 0;
    int count = 0;
    List<Batch.Entry> messages = new ArrayList<>();
    while (!entries.isEmpty() && count < task.batchPoints && bytes < BATCH_BYTES) {
      last = entries.remove();
      // The offset makes the time unique, and the same at each attempt and on each node.
      long nanos = last.arrivalMillis() * NANOS_PER_MILLI + last.offset() % NANOS_PER_MILLI;
      try {
        List<Point> read =
            sink.needsPoints()
                ? place.reader.read(last.message().topic(), last.message().payload(), nanos)
                : List.of();
        messages.add(new StreamBatch.Recorded(last, place.filter, read));
        count += sink.needsPoints() ? read.size() : 1;
        for (Point point : read) {
          points.add(point);
          bytes += bytes(point);
        }
      } catch (Unreadable why) {
        unread++;
        place.active.errors().onUnreadable(last, why);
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
            messages);
    long[] rejected = {0};
    sink.write(
        batch,
        (some, reason) -> {
          rejected[0] += some;
          lastError = LastError.now(reason);
          lastRejection = lastError;
          place.active.errors().onSinkError(task.name, reason);
        });
    endsAtStart.remove(place.stream);
    place.upToMillis = batch.lastMillis();
    advance(place, batch.nextOffset(), unread, Math.max(0, count - rejected[0]), rejected[0]);
  }

  /// About what a point needs in memory.
  private static long bytes(Point point) {
    long bytes = 64;
    for (Map.Entry<String, String> tag : point.tags().entrySet()) {
      bytes += 64L + tag.getKey().length() + tag.getValue().length();
    }
    for (Point.Field field : point.fields()) {
      bytes += 64L + field.name().length() + (field.text() == null ? 0 : field.text().length());
    }
    return bytes;
  }

  private void advance(Place place, long offset, long unread, long written, long rejected) {
    place.offset = offset;
    lane.submitLater(
        new Command.Followed(place.stream, task.key, offset, unread, written, rejected), _ -> {});
    lane.flush();
  }

  // ---- for other threads

  List<ActiveRule> rules() {
    return rules;
  }

  /// Why the sink fails now; null: it works.
  @Nullable String problem() {
    return places.values().stream()
        .map(place -> place.retry.problem())
        .filter(Objects::nonNull)
        .findFirst()
        .orElse(upkeep.problem());
  }

  @Nullable LastError lastError() {
    return lastError;
  }

  /// Why the sink has rejected a point in the last five minutes; null: it has not.
  @Nullable String rejection() {
    LastError last = lastRejection;
    return last != null && last.at().isAfter(Instant.now().minus(Duration.ofMinutes(5)))
        ? last.message()
        : null;
  }

  /// The sink has the messages of a rule that arrived before this time; 0: it is not known yet.
  long upToMillis(String rule) {
    Place place = places.get(rule);
    return place == null ? 0 : place.upToMillis;
  }

  void stop() {
    stopped = true;
    thread.interrupt();
  }

  void awaitEnd(Duration patience) throws InterruptedException {
    if (thread.getState() == Thread.State.NEW) {
      sink.close();
    } else if (!thread.join(patience)) {
      LOG.warn("The sink {} did not stop within {} s", task.name, patience.toSeconds());
    }
  }
}

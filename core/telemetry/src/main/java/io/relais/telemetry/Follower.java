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
import java.util.concurrent.BlockingQueue;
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
  private final class Place implements Courier.Backlog {
    final long stream;
    final ActiveRule active;
    final EntryReader reader;
    final NamedFilter filter;
    final Courier courier = new Courier(this, new Retry(), failures);
    final ArrayDeque<StreamBlock.Entry> page = new ArrayDeque<>(); // only during its turn
    long end;
    boolean hasAskedSink;
    long dueNanos = System.nanoTime();
    volatile long offset;
    volatile long upToMillis;

    Place(long stream, ActiveRule active) {
      this.stream = stream;
      this.active = active;
      this.reader = new EntryReader(active, stream, sink, store.births());
      this.filter = new NamedFilter(active.rule().filter());
    }

    @Override
    public long first() {
      return offset;
    }

    @Override
    public long end() {
      return end;
    }

    @Override
    public Courier.Sent send(long from, long below) throws IOException, InterruptedException {
      try {
        long own = hasAskedSink ? 0 : offsetOfSink(this);
        if (own > offset) {
          advance(this, own, 0, 0, 0);
        }
        return offset > from || !read(this, from, below)
            ? new Courier.Sent(from, false, null, () -> {})
            : writeBatch(this, below);
      } catch (IOException | RuntimeException e) {
        hasAskedSink = false; // it may have stored the batch after all
        throw forOperators(e);
      }
    }

    @Override
    public void skipFirst(String why) throws InterruptedException {
      if (read(this, offset, offset + 1)) {
        StreamBlock.Entry first = page.remove();
        failures.onSkipped(first.message().topic(), first.message().payload(), why);
        advance(this, first.offset() + 1, 0, 0, 1);
      }
    }
  }

  final Task task;
  final Failures failures = new Failures();
  private final OutageLog outage;
  private final Sink sink;
  private final Repair repair;
  private final Store store;
  private final Lane lane;
  private final Thread thread;
  private final Map<Long, Long> endsAtStart = new HashMap<>(); // by stream
  private final Map<String, Place> places = new ConcurrentHashMap<>(); // by rule
  private final BlockingQueue<Boolean> wakes = new ArrayBlockingQueue<>(1);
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
    this.outage = new OutageLog(LOG, "sink " + task.name);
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
      boolean wasWoken = false;
      while (!stopped) {
        if (turn()) {
          continue;
        }
        if (wasWoken) {
          Thread.sleep(task.batchTime); // until the next batch is due
        }
        wasWoken = !wasWoken && wakes.poll(IDLE_MILLIS, TimeUnit.MILLISECONDS) != null;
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
      maintain();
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
      if (isDue && place.courier.isDue()) {
        hasWritten |= writePage(place);
      }
    }
    places.keySet().retainAll(followed);
    failures.setWaiting(places.values().stream().anyMatch(place -> place.courier.isHeld()));
    if (!stopped && task.isOnDuty.getAsBoolean()) {
      outage.see(problem());
    }
    return hasWritten;
  }

  private void maintain() throws InterruptedException {
    try {
      sink.maintain();
      if (repair.look()) {
        places.clear();
        endsAtStart.clear();
      }
      upkeep.onSuccess();
    } catch (IOException | RuntimeException e) {
      String problem = String.valueOf(forOperators(e).getMessage());
      lastError = LastError.now(problem);
      upkeep.onFailure(problem);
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
    place.end = stream.next();
    if (offset >= place.end) {
      place.courier.onProgress(); // what was refused may have expired
    }
    return place;
  }

  private IOException forOperators(Exception failure) {
    if (failure instanceof IOException known) {
      return known;
    }
    LOG.error(
        "The sink {} fails because of an internal error, and its messages wait",
        task.name,
        failure);
    return new IOException("An internal error occurred; see the log");
  }

  /// @return whether it got further
  private boolean writePage(Place place) throws InterruptedException {
    long begun = System.nanoTime();
    long before = place.offset;
    String problem;
    do {
      problem = place.courier.step();
    } while (problem == null
        && !place.page.isEmpty()
        && place.page.getFirst().offset() == place.offset
        && place.offset < place.end
        && !stopped
        && task.isOnDuty.getAsBoolean());
    place.page.clear();
    if (problem != null) {
      lastError = LastError.now(problem);
      place.active.errors().onSinkError(task.name, problem);
    }
    if (place.offset >= place.end) {
      place.dueNanos = begun + task.batchTime.toNanos();
    }
    return place.offset > before;
  }

  /// After a crash, the history is ahead of its offset in the store. But if it is ahead of the
  /// whole stream, the store comes from a backup, and uses these offsets again for new messages.
  private long offsetOfSink(Place place) throws IOException {
    long own = sink.offset(place.active.rule().name(), place.stream);
    long end = endsAtStart.getOrDefault(place.stream, Long.MAX_VALUE);
    place.hasAskedSink = true;
    if (own <= end) {
      endsAtStart.remove(place.stream);
    }
    return Math.min(own, Math.min(end, place.end));
  }

  /// Lets the page begin in a range.
  ///
  /// @return false if the store has deleted that range
  private boolean read(Place place, long from, long below) throws InterruptedException {
    ArrayDeque<StreamBlock.Entry> page = place.page;
    if (page.isEmpty() || page.getFirst().offset() != from) {
      var answer = new ArrayBlockingQueue<List<StreamBlock>>(1);
      lane.readStream(place.stream, from, PAGE_BYTES, answer::add);
      lane.flush();
      page.clear();
      answer.take().forEach(block -> page.addAll(block.entries()));
      page.removeIf(entry -> entry.offset() < from);
    }
    return !page.isEmpty() && page.getFirst().offset() < below;
  }

  private Courier.Sent writeBatch(Place place, long below)
      throws IOException, InterruptedException {
    ArrayDeque<StreamBlock.Entry> entries = place.page;
    StreamBlock.Entry first = entries.getFirst();
    StreamBlock.Entry last = first;
    List<Point> points = new ArrayList<>();
    long bytes = 0;
    long unread = 0;
    int count = 0;
    List<Batch.Entry> messages = new ArrayList<>();
    while (!entries.isEmpty()
        && entries.getFirst().offset() < below
        && count < task.batchPoints
        && bytes < BATCH_BYTES) {
      last = entries.remove();
      try {
        List<Point> read = place.reader.read(last);
        if (read == null) {
          continue;
        }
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
    return write(place, batch, count, unread);
  }

  private Courier.Sent write(Place place, Batch batch, int points, long unread)
      throws IOException, InterruptedException {
    var result = new BatchResult(batch);
    sink.write(batch, result);
    endsAtStart.remove(place.stream);
    Runnable settle =
        () -> {
          String reason = result.reason;
          if (reason != null) {
            lastError = LastError.now(reason);
            lastRejection = lastError;
            place.active.errors().onSinkError(task.name, reason);
            result.keepIn(failures);
          }
          place.upToMillis = batch.lastMillis();
          advance(
              place,
              batch.nextOffset(),
              unread,
              Math.max(0, points - result.rejected),
              result.rejected);
        };
    return new Courier.Sent(
        batch.nextOffset(), result.refused < points, result.firstRefusal(), settle);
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

  /// Lets a follower with a short batch time look for new messages at once.
  void wake() {
    var _ = wakes.offer(true);
  }

  List<ActiveRule> rules() {
    return rules;
  }

  /// Why the sink fails now; null: it works.
  @Nullable String problem() {
    return places.values().stream()
        .map(place -> place.courier.problem())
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

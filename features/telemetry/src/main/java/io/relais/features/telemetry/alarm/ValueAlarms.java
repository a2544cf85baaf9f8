package io.relais.features.telemetry.alarm;

import io.relais.api.Alarm;
import io.relais.node.feature.Trouble;
import io.relais.rules.history.Series;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.Arrival;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import io.relais.storage.StreamBlock;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Watches the points of data rules for values beyond a threshold, for series that stop reporting,
/// and for devices that are offline. It is a separate sink, so it keeps working while other sinks
/// fail. Only the leader watches. It saves each change of a [SeriesState], so that the next leader
/// or run continues there.
///
/// Owner: its lock. Limits: the watched series use at most [#HEAP_BYTES_MAX]. For each alarm
/// condition of a rule, up to [#LISTED_MAX] series get their own alarm, and one additional alarm
/// counts the rest. Once [#ALL_LISTED_MAX] series have an alarm across all conditions, only the
/// first series of each condition gets its own alarm.
public final class ValueAlarms implements Sink {
  public static final String NAME = "alarms";
  private static final long HEAP_BYTES_MAX = 64 << 20;
  private static final int LISTED_MAX = 20;
  private static final int ALL_LISTED_MAX = 400;

  /// What has happened before a condition was watched.
  interface Past {
    /// Returns the latest value of each field of each series in the history, by rule name. Current
    /// values precede forecasts.
    Map<String, List<Point>> latest(Collection<Rule> rules) throws IOException;

    /// Returns the last alarm of each open incident.
    Map<Trouble.Origin, Alarm> incidents();
  }

  /// How far the messages of the rules have been processed.
  public interface Progress {
    boolean leads();

    /// The time on the store's clock.
    long nowMillis();

    /// Returns how long the newest messages of a rule have been waiting for a sync. That delay must
    /// not be mistaken for a silent device.
    long lagMillis(String rule);

    /// Returns a condition that holds once the alarms have the messages that are stored now.
    BooleanSupplier catchUpAlarms(String rule);

    /// The same for the history, which must also be complete.
    BooleanSupplier catchUpHistory(String rule);
  }

  /// A [ConditionWatch], and how far it has taken over.
  private static final class Entry {
    final ConditionWatch watch;
    @Nullable BooleanSupplier alarmsCaughtUp; // null until the state is loaded
    @Nullable BooleanSupplier historyCaughtUp;
    boolean isCurrent;
    boolean knowsTimes;
    boolean knowsHistory;

    Entry(ConditionWatch watch) {
      this.watch = watch;
    }

    boolean isLoaded() {
      return alarmsCaughtUp != null;
    }

    boolean isCurrent() {
      isCurrent = isCurrent || alarmsCaughtUp != null && alarmsCaughtUp.getAsBoolean();
      return isCurrent;
    }
  }

  private final Clock clock;
  private final Past past;
  private final Progress progress;
  private final StateDocuments documents;
  private Map<String, Entry> entries = Map.of(); // by ID
  private Map<String, List<Entry>> byRule = Map.of();
  private boolean isOnDuty;
  private EndedSeries ended = new EndedSeries(List.of());
  private long heapBytes;
  private long devicesDueMillis;

  public ValueAlarms(Past past, Progress progress, StateDocuments documents, Clock clock) {
    this.past = past;
    this.progress = progress;
    this.documents = documents;
    this.clock = clock;
  }

  /// Sets the rules to watch, and deletes the state of other conditions.
  public synchronized void watch(List<Rule> rules) {
    Map<String, Entry> next = new LinkedHashMap<>();
    for (Rule rule : rules) {
      for (Rule.Condition condition : rule.alarms()) {
        next.put(ConditionWatch.idOf(rule, condition), entryFor(rule, condition));
      }
    }
    isOnDuty = true;
    entries = next;
    byRule =
        next.values().stream().collect(Collectors.groupingBy(entry -> entry.watch.rule().name()));
    for (String id : List.copyOf(documents.all().keySet())) {
      if (!entries.containsKey(ConditionWatch.idIn(id))) {
        documents.put(id, null);
      }
    }
  }

  private Entry entryFor(Rule rule, Rule.Condition condition) {
    Entry entry = entries.get(ConditionWatch.idOf(rule, condition));
    if (entry == null) {
      return new Entry(new ConditionWatch(rule, condition, documents, progress.nowMillis()));
    }
    boolean isChanged = !rule.equals(entry.watch.rule());
    entry.watch.change(rule, condition);
    if (isChanged && entry.isLoaded() && entry.watch.hasNewLimits()) {
      entry.watch.onEdit(seenUpToMillis(entry));
      entry.knowsHistory = false;
      entry.historyCaughtUp = null;
    }
    return entry;
  }

  /// Stops watching, because another node leads.
  public synchronized void standBy() {
    isOnDuty = false;
    entries = Map.of();
    byRule = Map.of();
  }

  /// Replaces the set of series whose devices were removed.
  public synchronized void setEnded(EndedSeries next) {
    ended = next;
  }

  // ---- taking over

  @Override
  public void maintain() throws IOException {
    load();
    // Waiting messages can be late points or forecasts, which only earlier times reveal.
    readHistory(select(entry -> entry.isLoaded() && !entry.knowsTimes), false);
    readHistory(select(this::isHistoryDue), true);
  }

  /// @param isCurrent whether the history has caught up
  private void readHistory(List<Entry> due, boolean isCurrent) throws IOException {
    if (due.isEmpty()) {
      return;
    }
    Map<Entry, Rule> rules = new HashMap<>();
    synchronized (this) {
      due.forEach(entry -> rules.put(entry, entry.watch.rule()));
    }
    Map<String, List<Point>> latest =
        past.latest(rules.values().stream().filter(ValueAlarms::hasHistory).toList());
    rules.forEach(
        (entry, rule) -> learn(entry, latest.getOrDefault(rule.name(), List.of()), isCurrent));
  }

  private synchronized List<Entry> select(Predicate<Entry> isChosen) {
    return entries.values().stream().filter(isChosen).toList();
  }

  private static boolean hasHistory(Rule rule) {
    return rule.to().contains(Rule.HISTORY);
  }

  private void load() throws IOException {
    List<Entry> unloaded = select(entry -> !entry.isLoaded());
    if (unloaded.isEmpty()) {
      return;
    }
    try {
      documents.awaitCurrent();
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("The alarms are stopping");
    }
    Map<Trouble.Origin, Map<Trouble.Origin, Alarm>> byCondition = new HashMap<>();
    past.incidents()
        .forEach(
            (origin, alarm) ->
                byCondition
                    .computeIfAbsent(
                        new Trouble.Origin(origin.rule(), origin.condition(), null),
                        unused -> new HashMap<>())
                    .put(origin, alarm));
    synchronized (this) {
      for (Entry entry : unloaded) {
        if (isWatched(entry)) {
          ConditionWatch watch = entry.watch;
          watch.load(
              byCondition.getOrDefault(watch.origin(null), Map.of()),
              progress.nowMillis(),
              clock.millis());
          entry.alarmsCaughtUp = progress.catchUpAlarms(watch.rule().name());
        }
      }
    }
  }

  private boolean isWatched(Entry entry) {
    return entry.equals(entries.get(entry.watch.id));
  }

  private boolean isHistoryDue(Entry entry) {
    if (entry.knowsHistory || !entry.isCurrent()) {
      return false;
    }
    if (entry.historyCaughtUp == null) {
      entry.historyCaughtUp =
          hasHistory(entry.watch.rule())
              ? progress.catchUpHistory(entry.watch.rule().name())
              : () -> true;
    }
    return entry.historyCaughtUp.getAsBoolean();
  }

  private synchronized void learn(Entry entry, List<Point> points, boolean isCurrent) {
    if (!isWatched(entry) || isCurrent && entry.historyCaughtUp == null) {
      return; // the condition was removed or changed in the meantime
    }
    ConditionWatch watch = entry.watch;
    Rule.Condition condition = watch.condition();
    boolean decides = isCurrent && watch.hasNewLimits();
    long wall = clock.millis();
    long now = progress.nowMillis();
    for (Point point : points) {
      Point.Field field = watch.fieldOf(point);
      if (field == null) {
        continue;
      }
      long age = Math.max(0, wall - TimeUnit.NANOSECONDS.toMillis(point.timeNanos()));
      String key = Series.key(point.tags());
      // A history that is behind would make a series look silent.
      SeriesState state =
          isCurrent || condition.silence() == null
              ? stateOf(watch, key, now - age)
              : watch.series.get(key);
      if (state != null) {
        var reading = new Reading(field, point.timeNanos(), true, wall - age, now - age);
        state.onHistory(condition, watch.rule().isDatabase(), reading, decides, now);
        watch.saveIfDue(key, state);
      }
    }
    entry.knowsTimes = true;
    if (isCurrent) {
      watch.onHistoryRead();
      entry.knowsHistory = true;
    }
  }

  // ---- readings

  @Override
  public void write(Batch batch, Rejections rejections) throws IOException {
    do {
      load();
    } while (!evaluate(batch));
  }

  /// @return false if a condition is not loaded, because it was added just now
  /// @throws IOException if the next leader must read the batch, because its changes may be unsaved
  private synchronized boolean evaluate(Batch batch) throws IOException {
    List<Entry> own = byRule.getOrDefault(batch.measurement(), List.of());
    if (!own.stream().allMatch(Entry::isLoaded)) {
      return false;
    }
    var times = new Times(batch.measurement());
    for (Entry entry : own) {
      Map<String, SeriesState> changed = new HashMap<>();
      for (Batch.Entry message : batch.entries()) {
        long position = SeriesState.positionOf(message.offset(), true);
        var origin = new Message(batch.stream(), position, message.arrivalMillis());
        observe(entry.watch, origin, message.points(), times, changed);
      }
      changed.forEach(entry.watch::saveIfDue);
    }
    if (!isOnDuty || !progress.leads()) {
      throw new IOException("This node is no longer the leader");
    }
    return true;
  }

  /// Evaluates a message that a full backlog has not recorded.
  public synchronized void onUnrecorded(
      String rule, long stream, StreamBlock.Entry message, List<Point> points) {
    for (Entry entry : byRule.getOrDefault(rule, List.of())) {
      if (entry.isLoaded()) {
        Map<String, SeriesState> changed = new HashMap<>();
        long position = SeriesState.positionOf(message.offset(), false);
        var origin = new Message(stream, position, message.arrivalMillis());
        observe(entry.watch, origin, points, new Times(rule), changed);
        changed.forEach(entry.watch::saveIfDue);
      }
    }
  }

  private record Message(long stream, long position, long arrivalMillis) {
    /// A point without a time of its own gets the arrival time, followed by digits of the offset.
    /// In a database, it gets the time at which the request began.
    boolean hasGivenTimeTo(Point point, Rule rule) {
      return rule.isDatabase()
          ? Math.abs(arrivalMillis - TimeUnit.NANOSECONDS.toMillis(point.timeNanos())) < 1_000
          : point.timeNanos() == Arrival.nanosOf(arrivalMillis, position / 2);
    }
  }

  /// Converts arrival times to the store's clock.
  private final class Times {
    private final long now = progress.nowMillis();
    private final long wall = clock.millis();
    private final long lag;

    Times(String rule) {
      lag = progress.lagMillis(rule);
    }

    long seenMillis(Message message) {
      return now - Math.clamp(wall - message.arrivalMillis, 0, lag);
    }
  }

  /// @param changed collects the series that must be saved
  private void observe(
      ConditionWatch watch,
      Message message,
      List<Point> points,
      Times times,
      Map<String, SeriesState> changed) {
    long seen = times.seenMillis(message);
    for (Point point : inTimeOrder(points)) {
      Point.Field field = watch.fieldOf(point);
      if (field == null) {
        continue;
      }
      String key = Series.key(point.tags());
      SeriesState state = stateOf(watch, key, seen);
      if (state == null || !state.advanceTo(message.stream, message.position)) {
        continue;
      }
      if (watch.hasEnded(ended, key, state)) {
        state.setDirty(); // the next leader must know that the device is back
      }
      boolean hasOwnTime = !message.hasGivenTimeTo(point, watch.rule());
      var reading = new Reading(field, point.timeNanos(), hasOwnTime, message.arrivalMillis, seen);
      state.onReading(watch.condition(), watch.rule().isDatabase(), reading);
      if (state.isDirty()) {
        changed.put(key, state);
      }
    }
  }

  /// A message can list its readings newest first, which would make the others look late.
  private static List<Point> inTimeOrder(List<Point> points) {
    for (int i = 1; i < points.size(); i++) {
      if (points.get(i).timeNanos() < points.get(i - 1).timeNanos()) {
        return points.stream().sorted(Comparator.comparingLong(Point::timeNanos)).toList();
      }
    }
    return points;
  }

  /// @return null if the memory limit is reached, which [#troubles] reports
  private @Nullable SeriesState stateOf(ConditionWatch watch, String key, long seenMillis) {
    SeriesState state = watch.series.get(key);
    if (state == null && heapBytes < HEAP_BYTES_MAX) {
      heapBytes += heapBytes(key);
      state = new SeriesState(seenMillis);
      watch.series.put(key, state);
    }
    return state;
  }

  private static long heapBytes(String key) {
    return 190 + 2L * key.length();
  }

  /// Stops watching series that were deleted, until they send again.
  public synchronized void forget(String rule, TagFilter tags) {
    for (Entry entry : select(entry -> entry.watch.rule().name().equalsIgnoreCase(rule))) {
      entry.watch.forget(tags::matches, progress.nowMillis());
    }
  }

  // ---- devices

  /// Updates the `offline` conditions. Called before each [#troubles], but pauses for a second per
  /// thousand devices.
  public void checkDevices(DeviceAvailability devices) {
    List<Entry> due;
    List<DeviceAvailability.Watched> watched;
    synchronized (this) {
      due = select(entry -> entry.watch.condition().offline() && entry.isLoaded());
      if (due.isEmpty() || progress.nowMillis() < devicesDueMillis) {
        return;
      }
      watched =
          due.stream()
              .map(
                  entry ->
                      new DeviceAvailability.Watched(
                          entry.watch.rule(), entry.watch.condition().tags()))
              .toList();
    }
    List<List<DeviceAvailability.Report>> reports = devices.of(watched);
    if (reports != null) {
      onDevices(due, reports);
    }
  }

  private synchronized void onDevices(
      List<Entry> due, List<List<DeviceAvailability.Report>> reports) {
    long now = progress.nowMillis();
    for (int i = 0; i < due.size(); i++) {
      ConditionWatch watch = due.get(i).watch;
      if (isWatched(due.get(i))) {
        watch.onDevices(reports.get(i), key -> stateOf(watch, key, now), ended, now);
      }
    }
    devicesDueMillis =
        now + TimeUnit.SECONDS.toMillis(reports.stream().mapToLong(List::size).sum() / 1_000);
  }

  // ---- results

  /// Returns the time up to which the messages of a condition's rule have been processed.
  private long seenUpToMillis(Entry entry) {
    return progress.nowMillis() - progress.lagMillis(entry.watch.rule().name());
  }

  /// Returns a problem for each condition that is met now, or was met since the last call.
  public synchronized List<Trouble> troubles() {
    Map<Entry, Map<String, SeriesState>> met = new LinkedHashMap<>();
    heapBytes = 0;
    for (Entry entry : select(Entry::isLoaded)) {
      met.put(entry, entry.watch.check(seenUpToMillis(entry), entry.isCurrent(), ended));
      entry.watch.series.keySet().forEach(key -> heapBytes += heapBytes(key));
    }
    chooseListed(met.values(), progress.nowMillis());
    List<Trouble> found = new ArrayList<>();
    if (heapBytes >= HEAP_BYTES_MAX) {
      found.add(
          new Trouble(
              TelemetryHealth.SINK_FAILING,
              NAME,
              "the alarms watch too many series to add new ones; limit them with tags"));
    }
    met.forEach(
        (entry, series) ->
            found.addAll(
                entry.watch.describe(series, seenUpToMillis(entry), entry.knowsHistory, ended)));
    return found;
  }

  private static void chooseListed(
      Collection<Map<String, SeriesState>> byCondition, long nowMillis) {
    long all = byCondition.stream().mapToLong(ValueAlarms::listed).sum();
    for (Map<String, SeriesState> met : byCondition) {
      long conditionCount = listed(met);
      for (SeriesState series : met.values()) {
        boolean hasRoom =
            conditionCount == 0 || conditionCount < LISTED_MAX && all < ALL_LISTED_MAX;
        if (series.offerListing(hasRoom, nowMillis)) {
          conditionCount++;
          all++;
        }
      }
    }
  }

  private static long listed(Map<String, SeriesState> met) {
    return met.values().stream().filter(SeriesState::isListed).count();
  }

  /// Whether this node has taken over all conditions, so that an alarm that [#troubles] omits has
  /// ended.
  public synchronized boolean isCurrent() {
    return isOnDuty
        && progress.leads()
        && entries.values().stream()
            .allMatch(entry -> entry.isCurrent() && !entry.watch.awaitsDevices());
  }

  private @Nullable ConditionWatch currentWatch(Trouble.Origin origin) {
    return byRule.getOrDefault(origin.rule(), List.of()).stream()
        .filter(entry -> entry.watch.condition().name().equals(origin.condition()))
        .filter(Entry::isCurrent)
        .map(entry -> entry.watch)
        .findFirst()
        .orElse(null);
  }

  /// Whether the values are known to be normal, which the absence of an alarm does not prove.
  public synchronized boolean isNormal(Trouble.Origin origin) {
    ConditionWatch watch = currentWatch(origin);
    if (watch == null) {
      return false;
    }
    Collection<SeriesState> selected =
        origin.tags() == null
            ? watch.series.values()
            : Stream.ofNullable(watch.series.get(Series.key(origin.tags()))).toList();
    return !selected.isEmpty()
        && selected.stream().allMatch(series -> series.phase() == SeriesState.Phase.NORMAL);
  }

  /// Whether an alarm has ended because its series or its device was removed.
  public synchronized boolean hasEnded(Trouble.Origin origin) {
    ConditionWatch watch = currentWatch(origin);
    if (watch == null || origin.tags() == null) {
      return watch != null && watch.hasEnded(ended);
    }
    String key = Series.key(origin.tags());
    SeriesState state = watch.series.get(key);
    return state == null || watch.hasEnded(ended, key, state);
  }

  @Override
  public void close() {}
}

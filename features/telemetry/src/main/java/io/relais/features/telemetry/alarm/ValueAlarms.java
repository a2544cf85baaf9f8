package io.relais.features.telemetry.alarm;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.features.alarms.ValueConditions;
import io.relais.node.feature.Trouble;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.Series;
import io.relais.rules.history.TagFilter;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.spi.Batch;
import io.relais.spi.Point;
import io.relais.spi.Sink;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.MathContext;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Watches the points of data rules for values beyond a threshold, and for series that stop
/// reporting. It is a separate sink, so it keeps working while other sinks fail. After startup, it
/// loads the latest recorded values.
///
/// Owner: its lock. Limits: the watched series use at most [#HEAP_BYTES_MAX]. For each alarm
/// condition of a rule, up to [#LISTED_MAX] series get their own alarm, and one additional alarm
/// counts the rest. Once [#ALL_LISTED_MAX] series have an alarm across all conditions, only the
/// first series of each condition gets its own alarm.
public final class ValueAlarms implements Sink {
  public static final String NAME = "alarms";
  private static final long HEAP_BYTES_MAX = 48 << 20;
  private static final int LISTED_MAX = 20;
  private static final int ALL_LISTED_MAX = 400;
  private static final long FORGET_AFTER_MILLIS = TimeUnit.DAYS.toMillis(30);
  private static final long NEVER = Long.MAX_VALUE;

  /// The time that devices have to reconnect after startup before their silence raises an alarm.
  private static final long GRACE_MILLIS = 60_000;

  /// A point from an InfluxDB client whose timestamp is more than this far ahead of its arrival is
  /// a forecast, or comes from a wrong clock. Such a point is evaluated only if its series has had
  /// no point with a current timestamp for [#FORECAST_IGNORED_MILLIS].
  private static final long FUTURE_MILLIS = 60_000;

  private static final long FORECAST_IGNORED_MILLIS = TimeUnit.DAYS.toMillis(1);

  interface Past {
    List<Measurement> measurements() throws IOException;

    /// Passes on the current value of each numeric field whose latest value is a forecast, meaning
    /// that its timestamp is after `futureNanos`. The current value is the last value up to that
    /// time.
    default void hiddenByForecasts(Measurement database, long futureNanos, Consumer<Point> to)
        throws IOException {}
  }

  private record Key(String rule, String filter, Rule.Condition condition) {
    boolean isOfDatabase() {
      return filter.isEmpty();
    }

    Trouble.Origin origin(@Nullable SortedMap<String, String> tags) {
      return new Trouble.Origin(rule, condition.name(), tags);
    }

    long limitMillis() {
      return requireNonNullElse(condition.silence(), condition.duration()).toMillis();
    }
  }

  /// The state of one series for one condition.
  private static final class Watched {
    long seenMillis;
    long arrivalMillis; // when the series' newest point arrived, by the system clock
    long pointNanos;
    long currentPointMillis; // the time of its newest point that was not in the future
    boolean hasFutureValue;
    double value; // the last value that was beyond a threshold
    long beyondSinceMillis = NEVER;
    boolean isUnreported; // the condition was met since the last check, perhaps only briefly
    boolean isListed; // this series has one of the limited individual alarms, and keeps it
  }

  private static final class Watch {
    final Map<String, Watched> series = new TreeMap<>();
    final long sinceMillis;
    boolean knowsPast;

    Watch(long sinceMillis) {
      this.sinceMillis = sinceMillis;
    }
  }

  private final Clock clock;
  private final Past past;
  private final LongSupplier steadyMillis;
  private final ToLongFunction<String> lagMillis;
  private final Map<Key, Watch> watches = new LinkedHashMap<>();
  private Map<String, List<Key>> byRule = Map.of();
  private EndedSeries ended = new EndedSeries(List.of());
  private long heapBytes;

  /// @param lagMillis returns how long the newest messages of a rule have been waiting for a sync.
  ///   That delay is subtracted from the current time when conditions are evaluated, so that it is
  ///   not mistaken for a silent device
  public ValueAlarms(
      Past past, LongSupplier steadyMillis, ToLongFunction<String> lagMillis, Clock clock) {
    this.lagMillis = lagMillis;
    this.clock = clock;
    this.past = past;
    this.steadyMillis = steadyMillis;
  }

  /// Sets the rules to watch. A condition keeps its state unless the condition or its rule's filter
  /// has changed.
  public synchronized void watch(List<Rule> rules) {
    List<Key> keys =
        rules.stream()
            .flatMap(
                rule ->
                    rule.alarms().stream()
                        .map(condition -> new Key(rule.name(), rule.filter(), condition)))
            .toList();
    byRule = keys.stream().distinct().collect(Collectors.groupingBy(Key::rule));
    watches.keySet().retainAll(Set.copyOf(keys));
    keys.forEach(
        key -> watches.computeIfAbsent(key, unused -> new Watch(steadyMillis.getAsLong())));
  }

  /// Replaces the set of series whose devices were removed.
  public synchronized void setEnded(EndedSeries next) {
    ended = next;
  }

  @Override
  public void maintain() throws IOException {
    List<Key> unknown = keysWithoutPast();
    if (unknown.isEmpty()) {
      return;
    }
    List<Measurement> measurements = past.measurements();
    for (Measurement measurement : measurements) {
      List<Key> keys =
          unknown.stream()
              .filter(key -> key.isOfDatabase() && key.rule.equalsIgnoreCase(measurement.name()))
              .toList();
      if (!keys.isEmpty()) {
        past.hiddenByForecasts(
            measurement,
            TimeUnit.MILLISECONDS.toNanos(clock.millis() + FUTURE_MILLIS),
            point -> learn(keys, point));
      }
    }
    learn(unknown, measurements);
  }

  private synchronized List<Key> keysWithoutPast() {
    return watches.entrySet().stream()
        .filter(entry -> !entry.getValue().knowsPast)
        .map(Map.Entry::getKey)
        .toList();
  }

  private synchronized void learn(List<Key> keys, Point point) {
    for (Key key : keys) {
      Watch watch = watches.get(key);
      if (watch != null) {
        learn(key, watch, point);
      }
    }
  }

  private synchronized void learn(List<Key> keys, List<Measurement> measurements) {
    for (Key key : keys) {
      Watch watch = watches.get(key);
      if (watch == null) {
        continue; // the condition was removed in the meantime
      }
      for (Measurement measurement : measurements) {
        if (measurement.name().equalsIgnoreCase(key.rule)) {
          var filter = new NamedFilter(key.filter);
          measurement.series().values().stream()
              .filter(series -> filter.fits(series.tags()))
              .forEach(series -> learn(key, watch, series));
        }
      }
      watch.knowsPast = true;
    }
  }

  private void learn(Key key, Watch watch, Series series) {
    SortedMap<String, String> tags = series.tags();
    for (Series.Value value : series.latest()) {
      var field = new Point.Field(value.column().name(), value.number(), value.text());
      learn(key, watch, new Point(value.timeNanos(), tags, List.of(field)));
    }
  }

  private void learn(Key key, Watch watch, Point point) {
    long wall = clock.millis();
    long age = Math.max(0, wall - TimeUnit.NANOSECONDS.toMillis(point.timeNanos()));
    observe(key, watch, point, wall, wall - age, steadyMillis.getAsLong() - age);
  }

  @Override
  public synchronized void write(Batch batch, Rejections rejections) {
    long now = steadyMillis.getAsLong();
    long wall = clock.millis();
    long lag = lagMillis.applyAsLong(batch.measurement());
    for (Key key : byRule.getOrDefault(batch.measurement(), List.of())) {
      Watch watch = requireNonNull(watches.get(key));
      for (Point point : batch.points()) {
        long pointMillis = TimeUnit.NANOSECONDS.toMillis(point.timeNanos());
        long arrival = Math.min(Math.max(pointMillis, batch.firstMillis()), batch.lastMillis());
        observe(
            key,
            watch,
            point,
            batch.lastMillis(),
            arrival,
            now - Math.clamp(wall - arrival, 0, lag));
      }
    }
  }

  /// Returns the time up to which the messages of a condition's rule have been processed.
  private long seenUpToMillis(Key key) {
    return steadyMillis.getAsLong() - lagMillis.applyAsLong(key.rule);
  }

  /// @param latestMillis the latest plausible timestamp of the point
  private void observe(
      Key rule, Watch watch, Point point, long latestMillis, long arrivalMillis, long now) {
    Rule.Condition condition = rule.condition;
    Point.Field field = field(condition, point);
    if (field == null || !point.tags().entrySet().containsAll(condition.tags().entrySet())) {
      return;
    }
    String key = Series.key(point.tags());
    Watched series = watch.series.get(key);
    if (series == null) {
      if (heapBytes >= HEAP_BYTES_MAX) {
        return; // the memory limit is reached, which troubles() reports
      }
      heapBytes += heapBytes(key);
      series = new Watched();
      series.seenMillis = now;
      watch.series.put(key, series);
    }
    if (field.text() != null
        && series.pointNanos != 0
        && (condition.field() != null || field.name().equals("value"))) {
      return; // a sensor that sends an error string instead of its number counts as silent
    }
    series.seenMillis = Math.max(series.seenMillis, now);
    series.arrivalMillis = Math.max(series.arrivalMillis, arrivalMillis);
    if (rule.isOfDatabase() && field.text() == null && isForecast(series, point, latestMillis)) {
      return;
    }
    // Ignore late points, which say nothing about the current state. Cap a future timestamp, so
    // that it does not make all other points look late.
    if (field.text() != null || point.timeNanos() < series.pointNanos) {
      return;
    }
    series.pointNanos = Math.min(point.timeNanos(), TimeUnit.MILLISECONDS.toNanos(latestMillis));
    if (isAbove(condition, field.number())
        || condition.below() != null && field.number() < condition.below()) {
      series.value = field.number();
      series.beyondSinceMillis = Math.min(series.beyondSinceMillis, now);
      series.isUnreported |= now - series.beyondSinceMillis >= condition.duration().toMillis();
    } else if (!isHeld(condition, series, field.number(), now)) {
      series.beyondSinceMillis = NEVER;
    }
  }

  /// Whether the point has a future timestamp and must be ignored. Such a point is not ignored if
  /// the series has had no point with a current timestamp for [#FORECAST_IGNORED_MILLIS]. In that
  /// case, this method resets the series' alarm state when the next point with a current timestamp
  /// arrives.
  private static boolean isForecast(Watched series, Point point, long latestMillis) {
    long pointMillis = TimeUnit.NANOSECONDS.toMillis(point.timeNanos());
    if (pointMillis > latestMillis + FUTURE_MILLIS) {
      boolean isIgnored =
          series.currentPointMillis != 0
              && latestMillis - series.currentPointMillis < FORECAST_IGNORED_MILLIS;
      series.hasFutureValue |= !isIgnored;
      return isIgnored;
    }
    series.currentPointMillis = Math.max(series.currentPointMillis, pointMillis);
    if (series.hasFutureValue) {
      series.hasFutureValue = false;
      series.pointNanos = 0;
      series.beyondSinceMillis = NEVER;
      series.isUnreported = false;
    }
    return false;
  }

  /// Whether hysteresis keeps a raised alarm active. For example, with a threshold of above 30 and
  /// a hysteresis of 2, the alarm stays until the value falls to 28.
  private static boolean isHeld(Rule.Condition condition, Watched series, double value, long now) {
    if (condition.hysteresis() == null
        || series.beyondSinceMillis > now - condition.duration().toMillis()) {
      return false;
    }
    return isAbove(condition, series.value)
        ? value > sum(requireNonNull(condition.above()), -condition.hysteresis())
        : value < sum(requireNonNull(condition.below()), condition.hysteresis());
  }

  /// Adds in decimal arithmetic, so that 0.3 - 0.1 is exactly 0.2.
  private static double sum(double a, double b) {
    return BigDecimal.valueOf(a).add(BigDecimal.valueOf(b)).doubleValue();
  }

  private static Point.@Nullable Field field(Rule.Condition condition, Point point) {
    for (Point.Field field : point.fields()) {
      if (condition.field() == null || field.name().equals(condition.field())) {
        return field;
      }
    }
    return null;
  }

  private static boolean isAbove(Rule.Condition condition, double value) {
    return condition.above() != null && value > condition.above();
  }

  private static long heapBytes(String key) {
    return 130 + 2L * key.length();
  }

  /// Stops watching series that were deleted, until they send again.
  public synchronized void forget(String rule, TagFilter tags) {
    watches.forEach(
        (key, watch) -> {
          if (key.rule.equalsIgnoreCase(rule)) {
            watch.series.keySet().removeIf(series -> tags.matches(Series.tags(series)));
          }
        });
  }

  /// Returns a problem for each condition that is met now, or was met since the last call.
  public synchronized List<Trouble> troubles() {
    List<Trouble> found = new ArrayList<>();
    heapBytes = 0;
    Map<Key, Map<String, Watched>> met = new LinkedHashMap<>();
    watches.forEach((key, watch) -> met.put(key, seriesMeeting(key, watch, seenUpToMillis(key))));
    chooseListed(met.values());
    met.forEach((key, series) -> describe(key, series, seenUpToMillis(key), found));
    if (heapBytes >= HEAP_BYTES_MAX) {
      found.addFirst(
          new Trouble(
              TelemetryHealth.SINK_FAILING,
              NAME,
              0,
              0,
              "the alarms watch too many series to add new ones; limit them with tags"));
    }
    return found;
  }

  /// Whether the values are known to be normal. The absence of an alarm does not prove this,
  /// because after startup it takes time for an alarm to be raised again.
  public synchronized boolean isNormal(Trouble.Origin origin) {
    for (Map.Entry<Key, Watch> entry : watches.entrySet()) {
      if (entry.getKey().origin(origin.tags()).equals(origin)) {
        long now = seenUpToMillis(entry.getKey());
        Duration silence = entry.getKey().condition.silence();
        Map<String, Watched> all = entry.getValue().series;
        Collection<Watched> selected =
            origin.tags() == null
                ? all.values()
                : Stream.ofNullable(all.get(Series.key(origin.tags()))).toList();
        return !selected.isEmpty()
            && selected.stream()
                .allMatch(
                    series ->
                        silence == null
                            ? series.pointNanos != 0 && series.beyondSinceMillis == NEVER
                            : now - series.seenMillis < silence.toMillis());
      }
    }
    return false;
  }

  /// Whether an alarm has ended because its device was removed.
  public synchronized boolean hasEnded(Trouble.Origin origin) {
    SortedMap<String, String> tags = origin.tags();
    for (Key key : byRule.getOrDefault(origin.rule(), List.of())) {
      if (key.condition.name().equals(origin.condition())) {
        Map<String, Watched> all = requireNonNull(watches.get(key)).series;
        return tags == null
            ? all.isEmpty() && hasEnded(key, key.condition.tags(), null)
            : hasEnded(key, tags, all.get(Series.key(tags)));
      }
    }
    return false;
  }

  /// @param series the state of the series, or null if none of its points is known
  private boolean hasEnded(Key key, Map<String, String> tags, @Nullable Watched series) {
    long endedMillis = ended.endedMillis(key.rule, key.condition, tags);
    return series == null
        ? endedMillis != EndedSeries.NOT_ENDED
        : endedMillis >= series.arrivalMillis;
  }

  /// Returns the series that meet a condition.
  private Map<String, Watched> seriesMeeting(Key key, Watch watch, long now) {
    long limit = key.limitMillis();
    watch.series.values().removeIf(series -> now - series.seenMillis - FORGET_AFTER_MILLIS > limit);
    Map<String, Watched> met = new LinkedHashMap<>();
    watch.series.forEach(
        (id, series) -> {
          heapBytes += heapBytes(id);
          boolean isMet =
              key.condition.silence() == null
                  ? series.isUnreported || series.beyondSinceMillis <= now - limit
                  : now - series.seenMillis >= limit
                      && now - watch.sinceMillis >= Math.min(limit, GRACE_MILLIS);
          isMet = isMet && !(ended.hasAny(key.rule) && hasEnded(key, Series.tags(id), series));
          series.isUnreported = false;
          series.isListed &= isMet;
          if (isMet) {
            met.put(id, series);
          }
        });
    return met;
  }

  private static void chooseListed(Collection<Map<String, Watched>> byCondition) {
    long all = byCondition.stream().mapToLong(ValueAlarms::listed).sum();
    for (Map<String, Watched> met : byCondition) {
      long conditionCount = listed(met);
      for (Watched series : met.values()) {
        if (!series.isListed
            && (conditionCount == 0 || conditionCount < LISTED_MAX && all < ALL_LISTED_MAX)) {
          series.isListed = true;
          conditionCount++;
          all++;
        }
      }
    }
  }

  private static long listed(Map<String, Watched> met) {
    return met.values().stream().filter(series -> series.isListed).count();
  }

  private void describe(Key key, Map<String, Watched> met, long now, List<Trouble> found) {
    Watch watch = requireNonNull(watches.get(key));
    boolean isOfSilence = key.condition.silence() != null;
    long limit = key.limitMillis();
    String name = key.rule + "/" + key.condition.name();
    met.forEach(
        (id, series) -> {
          if (series.isListed) {
            String subject = name + formatTags(Series.tags(id));
            Trouble trouble =
                isOfSilence
                    ? silent(subject, key.condition, now - series.seenMillis, limit)
                    : beyond(subject, key.condition, series.value);
            found.add(trouble.from(key.origin(Series.tags(id))));
          }
        });
    long listed = listed(met);
    if (met.size() > listed) {
      String rest =
          "and %d more: %d series meet this condition".formatted(met.size() - listed, met.size());
      found.add(
          new Trouble(found.getLast().kind(), name, met.size(), (double) listed, rest)
              .from(key.origin(null)));
    } else if (isOfSilence
        && watch.series.isEmpty()
        && now - watch.sinceMillis >= limit
        && !hasEnded(key, key.condition.tags(), null)) {
      found.add(silent(name, key.condition, now - watch.sinceMillis, limit).from(key.origin(null)));
    }
  }

  private static String formatTags(Map<String, String> tags) {
    return tags.entrySet().stream()
        .map(tag -> " " + tag.getKey() + ":" + tag.getValue().replaceAll("\\p{Cc}", "?"))
        .collect(Collectors.joining());
  }

  private static Trouble beyond(String subject, Rule.Condition condition, double value) {
    boolean above = isAbove(condition, value);
    double threshold = requireNonNull(above ? condition.above() : condition.below());
    return new Trouble(
        ValueConditions.OUT_OF_RANGE,
        subject,
        value,
        threshold,
        "%s is %s, %s %s%s"
            .formatted(
                condition.field(),
                number(value),
                above ? "above" : "below",
                number(threshold),
                condition.duration().isZero()
                    ? ""
                    : " for " + time(condition.duration().toMillis())));
  }

  private static Trouble silent(String subject, Rule.Condition condition, long millis, long limit) {
    return new Trouble(
        ValueConditions.MISSING,
        subject,
        millis / 1e3,
        limit / 1e3,
        "no %s for %s"
            .formatted(
                condition.field() == null ? "data" : "value of " + condition.field(),
                time(millis)));
  }

  private static String number(double value) {
    return new BigDecimal(value).round(new MathContext(7)).stripTrailingZeros().toPlainString();
  }

  /// Formats a duration, for example as `1h30m`.
  private static String time(long millis) {
    return Duration.ofSeconds(millis / 1_000).toString().substring(2).toLowerCase(Locale.ROOT);
  }

  @Override
  public void close() {}
}

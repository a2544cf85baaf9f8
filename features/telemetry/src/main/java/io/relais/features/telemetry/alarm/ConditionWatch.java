package io.relais.features.telemetry.alarm;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.relais.api.Alarm;
import io.relais.api.Json;
import io.relais.node.feature.Trouble;
import io.relais.rules.history.Series;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.spi.Point;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The series that one alarm condition watches, and their documents. The condition has a document
/// of its own, with the limits for which the history's latest values have been evaluated.
///
/// Owner: the lock of [ValueAlarms]. Limits: a series has a document while its value is beyond a
/// threshold and for a day afterwards, or while its silence is watched.
final class ConditionWatch {
  private static final long FORGET_AFTER_MILLIS = TimeUnit.DAYS.toMillis(30);

  /// How long the proof of a recovery is kept, for a notification that is not queued yet.
  private static final long RECOVERED_MILLIS = TimeUnit.DAYS.toMillis(1);

  /// The time that devices have to reconnect after startup before they count as silent or offline.
  private static final long GRACE_MILLIS = 60_000;

  private static final long REPAIR_MILLIS = 60_000;

  /// @param createdMillis since when the condition waits for a first series, by the store's clock
  private record Evaluated(String limits, long createdMillis) {}

  final String id;
  final Map<String, SeriesState> series = new TreeMap<>(); // by Series.key
  private final StateDocuments documents;
  private final long sinceMillis; // when this leader began to watch
  private Rule rule;
  private Rule.Condition condition;
  private long createdMillis;
  private long repairedMillis;
  private boolean lacksSeries; // whether the alarm of a condition without any series is raised
  private boolean isNew; // whether no earlier leader or run has watched the condition
  private boolean knowsDevices;
  private String evaluatedLimits = "";

  ConditionWatch(Rule rule, Rule.Condition condition, StateDocuments documents, long nowMillis) {
    this.rule = rule;
    this.condition = condition;
    this.documents = documents;
    id = idOf(rule, condition);
    sinceMillis = nowMillis;
    createdMillis = nowMillis;
    repairedMillis = nowMillis;
  }

  /// The ID stays the same through edits, unless the condition watches something else afterwards.
  static String idOf(Rule rule, Rule.Condition condition) {
    String identity =
        String.join(
            "\0",
            rule.name(),
            condition.name(),
            requireNonNullElse(condition.field(), ""),
            condition.offline() ? "offline" : condition.silence() == null ? "value" : "silence");
    return UUID.nameUUIDFromBytes(identity.getBytes(UTF_8)).toString();
  }

  /// Returns the ID of the condition that a document belongs to.
  static String idIn(String documentId) {
    return documentId.split("/", 2)[0];
  }

  Rule rule() {
    return rule;
  }

  Rule.Condition condition() {
    return condition;
  }

  private String limits() {
    return Stream.of(
            rule.filter(),
            new TreeMap<>(condition.tags()),
            condition.above(),
            condition.below(),
            condition.hysteresis(),
            condition.silence())
        .map(String::valueOf)
        .collect(Collectors.joining(" "));
  }

  /// Whether the limits are new, so that the latest values must decide about series that have no
  /// new reading.
  boolean hasNewLimits() {
    return !limits().equals(evaluatedLimits);
  }

  Trouble.Origin origin(@Nullable SortedMap<String, String> tags) {
    return new Trouble.Origin(rule.name(), condition.name(), tags);
  }

  /// Takes over the state of the previous leader or run.
  ///
  /// @param incidents the alarms of this condition whose incidents are open
  void load(Map<Trouble.Origin, Alarm> incidents, long nowMillis, long wallMillis) {
    String own = documents.all().get(id);
    isNew = own == null;
    if (own != null) {
      Evaluated evaluated = Json.MAPPER.readValue(own, Evaluated.class);
      evaluatedLimits = evaluated.limits;
      createdMillis = evaluated.createdMillis;
    }
    documents
        .all()
        .subMap(id + "/", id + "0")
        .forEach(
            (documentId, text) -> {
              var saved = Json.MAPPER.readValue(text, SeriesState.Saved.class);
              var state = new SeriesState(condition, saved, nowMillis, wallMillis);
              state.text = text;
              series.put(documentId.substring(id.length() + 1), state);
            });
    incidents.forEach((origin, alarm) -> adopt(origin.tags(), alarm, nowMillis));
    onEdit(nowMillis);
  }

  private void adopt(@Nullable SortedMap<String, String> tags, Alarm alarm, long nowMillis) {
    Duration silence = condition.silence();
    Alarm.Watch watch = alarm.watch();
    if (!alarm.name().equals(AlarmTexts.kindOf(condition).name())
        || watch != null
            && !watch.series().field().equals(requireNonNullElse(condition.field(), ""))) {
      return;
    }
    if (tags != null) {
      series.computeIfAbsent(
          Series.key(tags), unused -> SeriesState.ofIncident(condition, alarm, nowMillis));
    } else if (condition.offline()) {
      lacksSeries = true;
    } else if (silence != null) {
      lacksSeries = true;
      createdMillis = Math.min(createdMillis, nowMillis - silence.toMillis());
    }
  }

  void change(Rule nextRule, Rule.Condition nextCondition) {
    rule = nextRule;
    condition = nextCondition;
  }

  /// Applies changed limits to the series whose latest value is known.
  void onEdit(long nowMillis) {
    if (hasNewLimits()) {
      var filter = new NamedFilter(rule.filter());
      forget(tags -> !filter.fits(tags) || !hasTags(tags), nowMillis);
      series.forEach(
          (key, state) -> {
            state.onEdit(condition, nowMillis);
            saveIfDue(key, state);
          });
    }
  }

  /// Records that the history's latest values have been evaluated with the current limits.
  void onHistoryRead() {
    evaluatedLimits = limits();
    saveOwn();
  }

  private void saveOwn() {
    String text = Json.MAPPER.writeValueAsString(new Evaluated(evaluatedLimits, createdMillis));
    if (!text.equals(documents.all().get(id))) {
      documents.put(id, text);
    }
  }

  private boolean hasTags(Map<String, String> tags) {
    return tags.entrySet().containsAll(condition.tags().entrySet());
  }

  /// Returns the field of a point that the condition watches, or null if there is none.
  Point.@Nullable Field fieldOf(Point point) {
    if (condition.offline()) {
      return null;
    }
    for (Point.Field field : point.fields()) {
      if (condition.field() == null || field.name().equals(condition.field())) {
        return hasTags(point.tags()) ? field : null;
      }
    }
    return null;
  }

  /// Applies the availability of all devices that an `offline` condition selects.
  ///
  /// @param stateOf returns the state of a series, or null if there is no room for it
  void onDevices(
      List<DeviceAvailability.Report> reports,
      Function<String, @Nullable SeriesState> stateOf,
      EndedSeries ended,
      long nowMillis) {
    Set<String> present = new HashSet<>();
    for (DeviceAvailability.Report report : reports) {
      String key = Series.key(report.tags());
      SeriesState state = stateOf.apply(key);
      if (state != null) {
        present.add(key);
        state.onAvailability(report, nowMillis);
        // A new condition need not wait for a device that has sent a message since.
        if (isGraceOver(nowMillis) || isNew && report.millis() >= sinceMillis) {
          state.onTime(condition, nowMillis);
        }
      }
    }
    // A device also vanishes for a moment when it is renamed.
    removeIf(
        (key, state) ->
            !present.contains(key)
                && (isGraceOver(nowMillis) && nowMillis - state.seenMillis() >= GRACE_MILLIS
                    || ended.endedMillis(rule.name(), condition, Series.tags(key))
                        != EndedSeries.NOT_ENDED));
    knowsDevices = true;
  }

  /// Whether an `offline` condition has not learned the state of its devices yet.
  boolean awaitsDevices() {
    return condition.offline() && !knowsDevices;
  }

  void saveIfDue(String key, SeriesState state) {
    if (!state.isDirty()) {
      return;
    }
    if (state.text == null && !state.isOfAlarm() && condition.silence() == null) {
      state.setClean();
    } else if (state.text != null || state.isListed() || documents.hasSpareRoom()) {
      // Without a document, the next leader learns of the series from the history.
      state.text = Json.MAPPER.writeValueAsString(state.saved(condition));
      documents.put(id + "/" + key, state.text);
    }
  }

  /// Removes the series that a user has deleted or excluded.
  void forget(Predicate<SortedMap<String, String>> isForgotten, long nowMillis) {
    boolean hadSeries = !series.isEmpty();
    removeIf((key, unused) -> isForgotten.test(Series.tags(key)));
    if (hadSeries && series.isEmpty()) {
      createdMillis = nowMillis; // the condition now waits for other devices
      saveOwn();
    }
  }

  private void removeIf(BiPredicate<String, SeriesState> isRemoved) {
    for (var entries = series.entrySet().iterator(); entries.hasNext(); ) {
      Map.Entry<String, SeriesState> entry = entries.next();
      if (isRemoved.test(entry.getKey(), entry.getValue())) {
        dropDocument(entry.getKey(), entry.getValue());
        entries.remove();
      }
    }
  }

  private void dropDocument(String key, SeriesState state) {
    if (state.text != null) {
      state.text = null;
      documents.put(id + "/" + key, null);
    }
  }

  /// Returns the series whose alarm is raised, or was raised since the last call.
  ///
  /// @param isCurrent whether all earlier readings are applied, so that time may raise alarms
  Map<String, SeriesState> check(long nowMillis, boolean isCurrent, EndedSeries ended) {
    long limitMillis = requireNonNullElse(condition.silence(), condition.duration()).toMillis();
    removeIf((unused, state) -> nowMillis - state.seenMillis() - FORGET_AFTER_MILLIS > limitMillis);
    if (nowMillis - repairedMillis >= REPAIR_MILLIS) {
      repairedMillis = nowMillis;
      repairDocuments();
    }
    boolean countsTime =
        isCurrent
            && !condition.offline()
            && (condition.silence() == null || isGraceOver(nowMillis));
    Map<String, SeriesState> met = new LinkedHashMap<>();
    series.forEach(
        (key, state) -> {
          if (countsTime) {
            state.onTime(condition, nowMillis);
          }
          if (state.check() && !hasEnded(ended, key, state)) {
            met.put(key, state);
          } else {
            state.unlist();
          }
          maintainDocument(key, state, nowMillis);
        });
    return met;
  }

  private boolean isGraceOver(long nowMillis) {
    Duration silence = condition.silence();
    long limitMillis = silence == null ? GRACE_MILLIS : Math.min(silence.toMillis(), GRACE_MILLIS);
    return nowMillis - sinceMillis >= limitMillis;
  }

  private void maintainDocument(String key, SeriesState state, long nowMillis) {
    if (!state.isOfAlarm()
        && condition.silence() == null
        && nowMillis - state.sinceMillis() > RECOVERED_MILLIS) {
      dropDocument(key, state);
    }
    saveIfDue(key, state);
  }

  /// Corrects the documents that the store has refused, or that a former leader has written late.
  private void repairDocuments() {
    NavigableMap<String, String> stored = documents.all().subMap(id + "/", true, id + "0", false);
    for (String documentId : List.copyOf(stored.keySet())) {
      SeriesState state = series.get(documentId.substring(id.length() + 1));
      if (state == null || state.text == null) {
        documents.put(documentId, null);
      }
    }
    series.forEach(
        (key, state) -> {
          if (state.text != null && !state.text.equals(stored.get(id + "/" + key))) {
            state.setDirty();
          }
        });
  }

  /// Whether the device of a series was removed, and has not reported since.
  boolean hasEnded(EndedSeries ended, String key, SeriesState state) {
    return !condition.offline() // see onDevices
        && ended.hasAny(rule.name())
        && ended.endedMillis(rule.name(), condition, Series.tags(key)) >= state.arrivalMillis();
  }

  /// Whether the condition has no series, because its device was removed.
  boolean hasEnded(EndedSeries ended) {
    return series.isEmpty()
        && ended.endedMillis(rule.name(), condition, condition.tags()) != EndedSeries.NOT_ENDED;
  }

  /// @param met the result of [#check], after the listed series were chosen
  /// @param knowsHistory whether the series of the history are known
  List<Trouble> describe(
      Map<String, SeriesState> met, long nowMillis, boolean knowsHistory, EndedSeries ended) {
    String name = rule.name() + "/" + condition.name();
    Duration silence = condition.silence();
    List<Trouble> found = new ArrayList<>();
    met.forEach(
        (key, state) -> {
          saveIfDue(key, state);
          if (state.isListed()) {
            String subject = AlarmTexts.subject(name, Series.tags(key));
            Trouble trouble = AlarmTexts.of(subject, condition, state, nowMillis);
            found.add(trouble.from(origin(Series.tags(key))));
          }
        });
    int listed = found.size();
    lacksSeries =
        (condition.offline() || silence != null && nowMillis - createdMillis >= silence.toMillis())
            && series.isEmpty()
            && (lacksSeries
                || (condition.offline() ? knowsDevices : knowsHistory) && isGraceOver(nowMillis))
            && !hasEnded(ended);
    if (met.size() > listed) {
      found.add(AlarmTexts.summary(name, condition, met.size(), listed).from(origin(null)));
    } else if (lacksSeries) {
      Trouble trouble =
          condition.offline()
              ? AlarmTexts.noDevice(name)
              : AlarmTexts.silent(name, condition, nowMillis - createdMillis);
      found.add(trouble.from(origin(null)));
    }
    return found;
  }
}

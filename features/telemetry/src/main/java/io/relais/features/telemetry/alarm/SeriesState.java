package io.relais.features.telemetry.alarm;

import static java.util.Objects.requireNonNullElse;

import io.relais.api.Alarm;
import io.relais.rules.rule.Rule;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The state of one series for one alarm condition. A raised alarm ends only through a later
/// reading or a changed limit. [#saved] has what the next leader needs to go on, and a reading that
/// changes nothing else does not make it due.
///
/// Owner: the lock of [ValueAlarms].
final class SeriesState {
  /// A point from an InfluxDB client whose timestamp is more than this far ahead of its arrival is
  /// a forecast, or comes from a wrong clock. Such a point is evaluated only if its series has had
  /// no point with a current timestamp for [#FORECAST_IGNORED_MILLIS].
  static final long FUTURE_MILLIS = 60_000;

  private static final long FORECAST_IGNORED_MILLIS = TimeUnit.DAYS.toMillis(1);

  /// A series that keeps reporting is saved at most this often. Shorter silences are not saved, and
  /// count from the moment when a leader takes over.
  private static final long SEEN_STEP_MILLIS = TimeUnit.MINUTES.toMillis(10);

  /// A series that a summary has counted gets its own alarm only after there has been room for one
  /// for this long. Otherwise, the recovery of many series would raise alarms for most of them.
  private static final long COUNTED_MILLIS = 60_000;

  /// How long a check of the devices' availability can take.
  private static final long CHECK_MILLIS = 2_000;

  private static final long NONE = Long.MAX_VALUE;

  enum Phase {
    NORMAL,
    /// The value is beyond a threshold or the device is offline, but not for the whole duration
    /// yet.
    PENDING,
    RAISED
  }

  /// @param value the last value that was beyond a threshold
  /// @param limit that threshold, or the silence in milliseconds
  record Breach(double value, double limit, boolean isAbove) {
    static final Breach NONE = new Breach(0, 0, false);
  }

  /// @param position readings below this [position][#positionOf] in `stream` are already applied
  /// @param seenMillis the last reading has not arrived later than this
  /// @param metMillis see [SeriesState#metMillis()]. Null if it was not saved
  record Saved(
      Phase phase,
      Breach breach,
      long stream,
      long position,
      long sinceMillis,
      long sinceNanos,
      long pointNanos,
      long seenMillis,
      long arrivalMillis,
      boolean hasFutureValue,
      boolean isUnreported,
      boolean isListed,
      @Nullable Long metMillis) {}

  private Phase phase = Phase.NORMAL;
  private Breach breach = Breach.NONE;
  private long stream;
  private long position;
  private long sinceMillis; // when the phase began, by the store's clock
  private long sinceNanos = NONE; // the own time of the first reading beyond a threshold
  private long metMillis;
  private long pointNanos; // the time of the newest number or sign of being offline, or 0
  private long seenMillis;
  private long seenUpToMillis; // what was saved as the latest possible `seenMillis`
  private long arrivalMillis;
  private long currentPointMillis; // the time of the newest point that was not in the future
  private boolean hasFutureValue;
  private double latest = Double.NaN; // unknown until this leader has seen a number
  private boolean isUnreported; // the alarm was raised since the last check, perhaps only briefly
  private boolean wasUnreported; // the same for the check before, whose incident may not be stored
  private boolean isListed;
  private long listableFromMillis;
  private boolean isDirty;

  /// The stored text, or null if the state is only in memory.
  @Nullable String text;

  SeriesState(long seenMillis) {
    this.seenMillis = seenMillis;
    seenUpToMillis = Long.MIN_VALUE;
  }

  /// @param wallMillis the system time
  SeriesState(Rule.Condition condition, Saved saved, long nowMillis, long wallMillis) {
    phase = saved.phase;
    breach = saved.breach;
    stream = saved.stream;
    position = saved.position;
    sinceMillis = saved.sinceMillis;
    sinceNanos = saved.sinceNanos;
    pointNanos = saved.pointNanos;
    seenMillis = Math.min(saved.seenMillis, nowMillis);
    seenUpToMillis = saved.seenMillis;
    arrivalMillis = saved.arrivalMillis;
    hasFutureValue = saved.hasFutureValue;
    currentPointMillis = hasFutureValue ? 0 : wallMillis;
    isUnreported = saved.isUnreported;
    isListed = saved.isListed;
    metMillis = requireNonNullElse(saved.metMillis, condition.duration().toMillis());
  }

  /// Creates the state of an incident that has none, such as one that version 1 has opened.
  static SeriesState ofIncident(Rule.Condition condition, Alarm alarm, long nowMillis) {
    Duration silence = condition.silence();
    var state =
        new SeriesState(silence == null ? nowMillis : nowMillis - (long) (alarm.value() * 1_000));
    state.breach =
        silence == null
            ? new Breach(alarm.value(), alarm.threshold(), alarm.value() > alarm.threshold())
            : new Breach(0, alarm.threshold() * 1_000, true);
    state.metMillis = condition.duration().toMillis();
    state.arrivalMillis = 1;
    state.isListed = true;
    state.enter(Phase.RAISED, nowMillis);
    return state;
  }

  /// Orders the messages of a stream. One that was not recorded has the offset of the next one that
  /// is, and precedes it.
  static long positionOf(long offset, boolean isRecorded) {
    return 2 * offset + (isRecorded ? 1 : 0);
  }

  // ---- events

  /// Returns whether a message is new for this series. After a restart, the stream is read again
  /// from an offset that can be older than the saved state.
  boolean advanceTo(long messageStream, long messagePosition) {
    if (messageStream == stream && messagePosition < position) {
      return false;
    }
    stream = messageStream;
    position = messagePosition;
    return true;
  }

  void onReading(Rule.Condition condition, boolean isOfDatabase, Reading reading) {
    boolean isText = reading.field().text() != null;
    if (isText
        && pointNanos != 0
        && (condition.field() != null || reading.field().name().equals("value"))) {
      return; // a sensor that sends an error string instead of its number counts as silent
    }
    onSeen(condition, reading);
    if (condition.silence() != null && phase == Phase.RAISED) {
      enter(Phase.NORMAL, reading.seenMillis());
    }
    if (!isText && isCurrent(isOfDatabase, reading, condition.silence() != null)) {
      latest = reading.field().number();
      evaluate(condition, reading.seenMillis(), reading.hasOwnTime() ? reading.timeNanos() : NONE);
    }
  }

  /// Applies the availability of the series' device. A node that has missed messages can show a
  /// device online by a message that is older than the one that showed it offline. And only a node
  /// that has restarted doubts an old "online", so the end of an alarm needs a new message.
  void onAvailability(DeviceAvailability.Report report, long nowMillis) {
    seenMillis = nowMillis;
    isDirty |= text != null && seenMillis > seenUpToMillis;
    long nanos = TimeUnit.MILLISECONDS.toNanos(report.millis());
    switch (report.availability()) {
      case OFFLINE -> {
        if (phase == Phase.NORMAL) {
          pointNanos = nanos;
          enter(Phase.PENDING, nowMillis);
        }
      }
      case ONLINE, ASLEEP -> {
        boolean predatesAlarm =
            phase == Phase.RAISED && report.millis() < sinceMillis - CHECK_MILLIS;
        if (nanos >= pointNanos && !predatesAlarm) {
          enter(Phase.NORMAL, nowMillis);
        }
      }
      case UNKNOWN -> {}
    }
  }

  /// Takes the latest value of the history, unless this leader has seen a newer one.
  ///
  /// @param decides whether the value may change the phase. Otherwise, it only helps to recognize
  ///   late points, because the history does not know the order in which readings have arrived
  void onHistory(
      Rule.Condition condition,
      boolean isOfDatabase,
      Reading reading,
      boolean decides,
      long nowMillis) {
    if (phase != Phase.RAISED || condition.silence() == null) {
      arrivalMillis = Math.max(arrivalMillis, reading.arrivalMillis());
    }
    if (text == null && phase != Phase.RAISED) {
      onSeen(condition, reading);
    }
    if (reading.field().text() != null
        || !Double.isNaN(latest)
        || hasFutureValue && phase != Phase.NORMAL // its time may have come, but it is not new
        || !isCurrent(isOfDatabase, reading, condition.silence() != null)) {
      return;
    }
    if (decides && (phase != Phase.RAISED || hasOtherLimit(condition))) {
      apply(condition, reading.field().number(), nowMillis, NONE);
    } else if (phase == Phase.RAISED && !hasOtherLimit(condition)) {
      // Only the value that raised the alarm was saved.
      Breach found = breachOf(condition, reading.field().number());
      if (found != null && found.isAbove == breach.isAbove) {
        breach = found;
      }
    }
  }

  private void onSeen(Rule.Condition condition, Reading reading) {
    seenMillis = Math.max(seenMillis, reading.seenMillis());
    arrivalMillis = Math.max(arrivalMillis, reading.arrivalMillis());
    isDirty |= (condition.silence() != null || text != null) && seenMillis > seenUpToMillis;
  }

  /// Whether a number describes the present, unlike a late point or a forecast.
  private boolean isCurrent(boolean isOfDatabase, Reading reading, boolean isOfSilence) {
    if (isOfDatabase && isForecast(reading, isOfSilence)) {
      return false;
    }
    if (reading.hasOwnTime() && reading.timeNanos() < pointNanos) {
      return false;
    }
    isDirty |= isOfSilence && pointNanos == 0;
    // Cap a future timestamp, so that it does not make all other points look late.
    pointNanos =
        Math.min(reading.timeNanos(), TimeUnit.MILLISECONDS.toNanos(reading.arrivalMillis()));
    return true;
  }

  /// If a series has only had forecasts, its first point with a current timestamp starts anew.
  private boolean isForecast(Reading reading, boolean isOfSilence) {
    long pointMillis = TimeUnit.NANOSECONDS.toMillis(reading.timeNanos());
    if (pointMillis > reading.arrivalMillis() + FUTURE_MILLIS) {
      boolean isIgnored =
          currentPointMillis != 0
              && reading.arrivalMillis() - currentPointMillis < FORECAST_IGNORED_MILLIS;
      hasFutureValue |= !isIgnored;
      return isIgnored;
    }
    currentPointMillis = Math.max(currentPointMillis, pointMillis);
    if (hasFutureValue) {
      hasFutureValue = false;
      pointNanos = 0;
      if (!isOfSilence) {
        isUnreported = false;
        enter(Phase.NORMAL, reading.seenMillis());
      }
    }
    return false;
  }

  /// Applies changed limits.
  void onEdit(Rule.Condition condition, long nowMillis) {
    isDirty |= condition.silence() != null;
    if (condition.silence() == null) {
      evaluate(condition, nowMillis, NONE);
    } else if (phase == Phase.RAISED
        && hasOtherLimit(condition)
        && nowMillis - seenMillis < condition.silence().toMillis()) {
      enter(Phase.NORMAL, nowMillis);
    }
  }

  /// Raises the alarm if its duration or silence has passed.
  void onTime(Rule.Condition condition, long nowMillis) {
    Duration silence = condition.silence();
    if (silence == null) {
      if (phase == Phase.PENDING && nowMillis - sinceMillis >= condition.duration().toMillis()) {
        raise(condition, nowMillis);
      }
    } else if (phase != Phase.RAISED && nowMillis - seenMillis >= silence.toMillis()) {
      breach = new Breach(0, (double) silence.toMillis(), true);
      raise(condition, nowMillis);
    }
  }

  private void evaluate(Rule.Condition condition, long nowMillis, long ownNanos) {
    if (!Double.isNaN(latest)) {
      apply(condition, latest, nowMillis, ownNanos);
    }
  }

  private void apply(Rule.Condition condition, double value, long nowMillis, long ownNanos) {
    if (condition.silence() != null) {
      return;
    }
    Breach found = breachOf(condition, value);
    if (found == null) {
      found = heldBreach(condition, value);
    }
    if (found == null) {
      enter(Phase.NORMAL, nowMillis);
      return;
    }
    isDirty |= found.limit != breach.limit;
    breach = found;
    if (phase == Phase.NORMAL) {
      enter(Phase.PENDING, nowMillis);
    }
    if (phase == Phase.PENDING) {
      isDirty |= sinceNanos == NONE && ownNanos != NONE;
      sinceNanos = Math.min(sinceNanos, ownNanos);
      long ownMillis = ownNanos == NONE ? 0 : TimeUnit.NANOSECONDS.toMillis(ownNanos - sinceNanos);
      if (Math.max(ownMillis, nowMillis - sinceMillis) >= condition.duration().toMillis()) {
        raise(condition, nowMillis);
      }
    }
  }

  private static @Nullable Breach breachOf(Rule.Condition condition, double value) {
    if (condition.above() != null && value > condition.above()) {
      return new Breach(value, condition.above(), true);
    }
    return condition.below() != null && value < condition.below()
        ? new Breach(value, condition.below(), false)
        : null;
  }

  private boolean hasOtherLimit(Rule.Condition condition) {
    if (condition.silence() != null) {
      return breach.limit != condition.silence().toMillis();
    }
    Double limit = breach.isAbove ? condition.above() : condition.below();
    return limit == null || limit != breach.limit;
  }

  /// Returns the breach that hysteresis keeps active, if any. For example, with a threshold of
  /// above 30 and a hysteresis of 2, the alarm stays until the value falls to 28. After an edit,
  /// that requires that the earlier value is also beyond the new threshold.
  private @Nullable Breach heldBreach(Rule.Condition condition, double value) {
    Double hysteresis = condition.hysteresis();
    Breach held = phase == Phase.RAISED ? breachOf(condition, breach.value) : null;
    if (hysteresis == null || held == null) {
      return null;
    }
    boolean isHeld =
        held.isAbove ? value > sum(held.limit, -hysteresis) : value < sum(held.limit, hysteresis);
    return isHeld ? held : null;
  }

  /// Adds in decimal arithmetic, so that 0.3 - 0.1 is exactly 0.2.
  private static double sum(double a, double b) {
    return BigDecimal.valueOf(a).add(BigDecimal.valueOf(b)).doubleValue();
  }

  private void raise(Rule.Condition condition, long nowMillis) {
    metMillis = condition.duration().toMillis();
    isUnreported = true;
    enter(Phase.RAISED, nowMillis);
  }

  private void enter(Phase next, long nowMillis) {
    if (next != phase) {
      phase = next;
      sinceMillis = nowMillis;
      sinceNanos = NONE;
      isDirty = true;
    }
  }

  // ---- checks

  /// Returns whether the alarm is raised, or was raised since the last call.
  boolean check() {
    boolean isMet = isUnreported || phase == Phase.RAISED;
    isDirty |= wasUnreported && !isMet;
    wasUnreported = isUnreported && phase != Phase.RAISED;
    isUnreported = false;
    return isMet;
  }

  /// Offers a series that meets its condition an alarm of its own.
  ///
  /// @return whether it has taken one
  boolean offerListing(boolean hasRoom, long nowMillis) {
    if (!hasRoom) {
      listableFromMillis = nowMillis + COUNTED_MILLIS;
    }
    boolean takes = !isListed && nowMillis >= listableFromMillis;
    isListed |= takes;
    isDirty |= takes;
    return takes;
  }

  void unlist() {
    isDirty |= isListed;
    isListed = false;
    listableFromMillis = 0;
  }

  /// Whether this series has one of the limited individual alarms.
  boolean isListed() {
    return isListed;
  }

  Phase phase() {
    return phase;
  }

  Breach breach() {
    return breach;
  }

  /// The duration that raised the alarm, which an edit may have changed since.
  long metMillis() {
    return metMillis;
  }

  long sinceMillis() {
    return sinceMillis;
  }

  long seenMillis() {
    return seenMillis;
  }

  /// When the newest reading arrived, by the system clock.
  long arrivalMillis() {
    return arrivalMillis;
  }

  // ---- saving

  void setDirty() {
    isDirty = true;
  }

  boolean isDirty() {
    return isDirty;
  }

  /// Whether the next leader needs this state for an alarm, and not only to know the series.
  boolean isOfAlarm() {
    return phase != Phase.NORMAL || isUnreported || wasUnreported;
  }

  void setClean() {
    isDirty = false;
  }

  Saved saved(Rule.Condition condition) {
    isDirty = false;
    Duration silence = condition.silence();
    if (silence != null && phase == Phase.RAISED) {
      seenUpToMillis = seenMillis;
    } else if (silence == null) {
      seenUpToMillis = seenMillis + TimeUnit.DAYS.toMillis(1); // only to forget retired devices
    } else if (silence.toMillis() <= SEEN_STEP_MILLIS) {
      seenUpToMillis = NONE;
    } else {
      seenUpToMillis = seenMillis + Math.max(SEEN_STEP_MILLIS, silence.toMillis() / 4);
    }
    return new Saved(
        phase,
        breach,
        stream,
        position + position % 2, // more unrecorded messages can have the same position
        sinceMillis,
        sinceNanos,
        pointNanos,
        seenUpToMillis,
        arrivalMillis,
        hasFutureValue,
        phase != Phase.RAISED && (isUnreported || wasUnreported),
        isListed,
        metMillis);
  }
}

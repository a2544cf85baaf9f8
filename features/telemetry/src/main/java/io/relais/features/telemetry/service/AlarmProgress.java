package io.relais.features.telemetry.service;

import io.relais.cluster.Store;
import io.relais.features.telemetry.alarm.ValueAlarms;
import io.relais.features.telemetry.history.HistoryFreshness;
import io.relais.features.telemetry.stream.Follower;
import io.relais.runtime.Clock;
import io.relais.storage.StreamState;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// Tells the value alarms how far their own follower and that of the history have read.
///
/// @param alarms a supplier, because that follower is created after its sink
record AlarmProgress(
    Store store,
    Supplier<Follower> alarms,
    Follower history,
    HistoryFreshness freshness,
    Clock clock)
    implements ValueAlarms.Progress {
  @Override
  public boolean leads() {
    return store.leads();
  }

  @Override
  public long nowMillis() {
    return store.logTimeMillis();
  }

  @Override
  public long lagMillis(String rule) {
    Duration delay = store.syncDelay();
    Follower follower = alarms.get();
    long lagMax =
        delay.isZero() ? 0 : delay.plus(follower.task.batchTime().multipliedBy(2)).toMillis();
    return Math.clamp(clock.millis() - follower.upToMillis(rule), 0, lagMax);
  }

  @Override
  public BooleanSupplier catchUpAlarms(String rule) {
    return catchUp(alarms.get(), rule);
  }

  @Override
  public BooleanSupplier catchUpHistory(String rule) {
    BooleanSupplier hasWritten = catchUp(history, rule);
    return () -> hasWritten.getAsBoolean() && freshness.warning(rule::equals, List.of()) == null;
  }

  private BooleanSupplier catchUp(Follower follower, String rule) {
    StreamState stream = store.streams().get(rule);
    if (stream == null) {
      return () -> true;
    }
    var unused = follower.request(stream);
    return () -> follower.hasWritten(stream);
  }
}

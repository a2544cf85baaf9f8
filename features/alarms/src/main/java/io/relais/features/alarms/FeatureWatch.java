package io.relais.features.alarms;

import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.AlarmSource;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Clock;
import io.relais.runtime.Interval;
import java.time.Duration;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Polls the features for problems that need an alarm. If a feature throws an exception, its
/// previous alarms stay active and the other features are still polled.
///
/// Owner: the `relais-alarms` thread. Limits: [#TROUBLES_MAX] alarms for each feature, so that
/// device alarms cannot crowd out the node's own alarms.
final class FeatureWatch {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureWatch.class);

  /// Enough for the configured data rules, which have up to 2,000 conditions with two alarms each,
  /// plus 400 further alarms.
  static final int TROUBLES_MAX = 5_000;

  private final Alarms alarms;
  private final Interval errorLog;
  private final AtomicLong leftOut = new AtomicLong();
  private final IdentityHashMap<AlarmSource, List<Trouble>> last = new IdentityHashMap<>();

  FeatureWatch(Alarms alarms, Clock clock) {
    this.alarms = alarms;
    this.errorLog = new Interval(clock, Duration.ofMinutes(1));
  }

  /// Polls the sources, and raises or clears their alarms.
  ///
  /// @return for each alarm about a recorded value, the data rule, condition and time series that
  ///   raised it, keyed by [Trouble#subject]
  Map<String, Trouble.Origin> check(List<AlarmSource> sources) {
    Map<String, Trouble.Origin> origins = new HashMap<>();
    for (AlarmSource source : sources) {
      List<Trouble> troubles = poll(source);
      alarms.replace(source.kinds(), troubles);
      for (Trouble trouble : troubles) {
        if (trouble.origin() != null && trouble.subject() != null) {
          origins.put(trouble.subject(), trouble.origin());
        }
      }
    }
    return origins;
  }

  /// The number of times that a feature has reported more than [#TROUBLES_MAX] problems. May be
  /// called from any thread.
  long leftOut() {
    return leftOut.get();
  }

  private List<Trouble> poll(AlarmSource source) {
    try {
      List<Trouble> all = source.troubles().get();
      leftOut.addAndGet(all.size() > TROUBLES_MAX ? 1 : 0);
      last.put(source, all.stream().limit(TROUBLES_MAX).toList());
    } catch (RuntimeException e) {
      if (errorLog.tryStart()) {
        LOG.error(
            "The alarms {} were not updated because of an internal error",
            source.kinds().stream().map(AlarmKind::name).toList(),
            e);
      }
    }
    return last.getOrDefault(source, List.of());
  }
}

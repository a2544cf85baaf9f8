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

/// Asks the features what should have an alarm. One that throws keeps its last alarms, and does not
/// hold up the others.
///
/// Owner: the thread `relais-alarms`. Limits: [#TROUBLES_MAX] alarms for each feature, so that
/// devices cannot crowd out those of the node.
final class FeatureWatch {
  private static final Logger LOG = LoggerFactory.getLogger(FeatureWatch.class);

  /// Configured data rules have up to 2,000 conditions, with two alarms each and 400 more.
  static final int TROUBLES_MAX = 5_000;

  private final Alarms alarms;
  private final Interval errorLog;
  private final AtomicLong leftOut = new AtomicLong();
  private final IdentityHashMap<AlarmSource, List<Trouble>> last = new IdentityHashMap<>();

  FeatureWatch(Alarms alarms, Clock clock) {
    this.alarms = alarms;
    this.errorLog = new Interval(clock, Duration.ofMinutes(1));
  }

  /// @return where the alarms on values come from, by their subjects
  Map<String, Trouble.Origin> check(List<AlarmSource> sources) {
    Map<String, Trouble.Origin> origins = new HashMap<>();
    for (AlarmSource source : sources) {
      List<Trouble> troubles = ask(source);
      alarms.replace(source.kinds(), troubles);
      for (Trouble trouble : troubles) {
        if (trouble.origin() != null && trouble.subject() != null) {
          origins.put(trouble.subject(), trouble.origin());
        }
      }
    }
    return origins;
  }

  /// In how many checks a feature had too many. Any thread.
  long leftOut() {
    return leftOut.get();
  }

  private List<Trouble> ask(AlarmSource source) {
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

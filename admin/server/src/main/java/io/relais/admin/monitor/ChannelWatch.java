package io.relais.admin.monitor;

import io.relais.admin.notification.Notifier;
import io.relais.api.Overview;
import io.relais.cluster.Store;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/// Shows the active alarms to the [Notifier], and raises one for each channel that fails.
///
/// Owner: the thread of [MetricsSampler].
public record ChannelWatch(
    Store store,
    Alarms alarms,
    AlarmLog log,
    TelemetryWatch values,
    Notifier notifier,
    BooleanSupplier isReady)
    implements MetricsSampler.Watcher {
  @Override
  public void look(Overview now) {
    if (!isReady.getAsBoolean()) {
      return; // the rules of the API may not apply yet
    }
    Map<String, String> problems = notifier.problems();
    alarms.keepOnly(AlarmName.CHANNEL_FAILING, List.copyOf(problems.keySet()));
    problems.forEach(
        (name, why) -> alarms.see(AlarmName.CHANNEL_FAILING, name, true, false, 0, 0, () -> why));
    notifier.see(
        store.leads()
            ? Stream.concat(alarms.active().stream(), log.ofOthers().stream()).toList()
            : List.of(),
        values.origins());
  }
}

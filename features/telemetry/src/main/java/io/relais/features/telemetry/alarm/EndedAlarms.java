package io.relais.features.telemetry.alarm;

import io.relais.broker.control.DocumentCollection;
import io.relais.broker.control.DocumentStore;
import io.relais.features.telemetry.alarm.EndedSeries.Ending;
import io.relais.features.telemetry.alarm.EndedSeries.Selector;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Remembers which time series belonged to removed devices, so that their alarms stay cleared after
/// a restart or a change of leader.
///
/// Owner: any thread that may block. Limits: the last [#DEVICES_MAX] removed devices.
public final class EndedAlarms {
  private static final String COLLECTION = "ended-alarms";
  private static final int DEVICES_MAX = 5_000;

  private final DocumentStore store;
  private final DocumentCollection<Ending> endings; // by device ID
  private Map<String, String> indexedTexts = Map.of();
  private EndedSeries index = new EndedSeries(List.of());

  public EndedAlarms(DocumentStore store) {
    this.store = store;
    endings = new DocumentCollection<>(store, COLLECTION, Ending.class);
  }

  /// Returns the stored series of each removed device, by device ID.
  public Map<String, Ending> all() {
    return endings.all();
  }

  public @Nullable Ending of(String deviceId) {
    return endings.get(deviceId);
  }

  /// Returns an index of the time series whose devices were removed. It is rebuilt only if the
  /// stored list of removed devices has changed.
  public synchronized EndedSeries index() {
    if (!indexedTexts.equals(store.texts(COLLECTION))) {
      indexedTexts = new HashMap<>(store.texts(COLLECTION));
      index = new EndedSeries(all().values());
    }
    return index;
  }

  /// Records that devices were removed, which ends the alarms of their series.
  ///
  /// @param byDevice the series of each removed device, by device ID
  public void end(Map<String, Ending> byDevice) {
    endings.putAll(byDevice);
    if (endings.size() > DEVICES_MAX) {
      endings.dropAll(
          all().entrySet().stream()
              .sorted(Comparator.comparingLong(entry -> -entry.getValue().logTimeMillis()))
              .skip(DEVICES_MAX)
              .map(Map.Entry::getKey)
              .toList());
    }
  }

  /// Re-enables the alarms of these devices.
  public void resume(List<String> deviceIds) {
    endings.dropAll(deviceIds);
  }

  /// Removes a data rule's series from the records of all removed devices. Otherwise, they would
  /// suppress the alarms of a new rule with the same name.
  public void forgetRule(String rule) {
    all()
        .forEach(
            (deviceId, ending) -> {
              List<Selector> others =
                  ending.series().stream().filter(series -> !series.rule().equals(rule)).toList();
              if (others.size() < ending.series().size()) {
                endings.put(
                    deviceId,
                    new Ending(ending.name(), ending.millis(), ending.logTimeMillis(), others));
              }
            });
  }
}

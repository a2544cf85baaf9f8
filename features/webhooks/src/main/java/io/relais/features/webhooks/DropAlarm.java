package io.relais.features.webhooks;

import io.relais.node.feature.AlarmKind;
import io.relais.node.feature.Trouble;
import io.relais.runtime.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Raises an alarm for each webhook that has dropped events in the last five minutes. A stopping
/// node cannot raise an alarm, so it leaves a file for the next start.
///
/// Owner: any thread; the state is guarded by this object's lock.
final class DropAlarm {
  static final AlarmKind KIND = AlarmKind.warning("webhook-dropping");

  private static final Logger LOG = LoggerFactory.getLogger(Webhook.class);
  private static final Duration RAISED_FOR = Duration.ofMinutes(5);

  private record Drops(long count, String lastReason, long lastNanos) {}

  private final Clock clock;
  private final @Nullable Path file;
  private final Map<String, Drops> byWebhook = new TreeMap<>();

  /// @param file where the drops of a stop are noted, or null if the node has no data directory
  DropAlarm(Clock clock, @Nullable Path file) {
    this.clock = clock;
    this.file = file;
  }

  /// Reports the events that were lost when the node last stopped.
  void onStart() {
    if (file == null || !Files.exists(file)) {
      return;
    }
    try {
      for (String line : Files.readAllLines(file)) {
        String[] parts = line.split(" ", 2);
        onDropped(parts[0], Long.parseLong(parts[parts.length - 1]), "the node has stopped");
      }
      Files.delete(file);
    } catch (IOException | NumberFormatException e) {
      LOG.warn("{} cannot be used, so delete it: {}", file, e.toString());
    }
  }

  synchronized void onDropped(String webhook, long count, String reason) {
    if (count > 0) {
      Drops before = byWebhook.get(webhook);
      long earlier = before == null ? 0 : before.count;
      byWebhook.put(webhook, new Drops(earlier + count, reason, clock.nanos()));
    }
  }

  /// @param lost the number of lost events, by the names of the webhooks that have lost any
  void onStop(Map<String, Long> lost) {
    if (file == null || lost.isEmpty()) {
      return;
    }
    try {
      Files.write(
          file,
          lost.entrySet().stream().map(entry -> entry.getKey() + " " + entry.getValue()).toList());
    } catch (IOException e) {
      LOG.warn("The next start will raise no alarm for the lost events: {}", e.toString());
    }
  }

  synchronized List<Trouble> troubles() {
    byWebhook.values().removeIf(drops -> clock.nanos() - drops.lastNanos >= RAISED_FOR.toNanos());
    return byWebhook.entrySet().stream()
        .map(
            entry ->
                new Trouble(
                    KIND,
                    entry.getKey(),
                    "The webhook has dropped %d of its events. The last reason: %s"
                        .formatted(entry.getValue().count, entry.getValue().lastReason)))
        .toList();
  }
}

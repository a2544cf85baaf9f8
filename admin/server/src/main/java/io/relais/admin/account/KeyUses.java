package io.relais.admin.account;

import io.relais.broker.administration.Administration;
import io.relais.broker.control.DocumentCollection;
import io.relais.cluster.Store;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Tracks when each API key was last used. Most uses are recorded only in memory, so that read
/// requests do not cause a write each.
///
/// Owner: any thread. Limits: one entry per key.
final class KeyUses {
  private static final Duration WRITE_INTERVAL = Duration.ofMinutes(10);

  private record Use(Instant at, Instant writtenAt) {}

  private final Store store;
  private final DocumentCollection<Instant> stored;
  private final Map<String, Use> localUses = new HashMap<>();

  KeyUses(Administration broker) {
    this.store = broker.store();
    this.stored = new DocumentCollection<>(broker, "key-uses", Instant.class);
  }

  synchronized void note(String id, Instant now) {
    Use before = localUses.get(id);
    Instant writtenAt = before == null ? Instant.EPOCH : before.writtenAt;
    if (now.isAfter(writtenAt.plus(WRITE_INTERVAL)) && store.hasQuorum()) {
      stored.putLater(id, now);
      writtenAt = now;
    }
    localUses.put(id, new Use(now, writtenAt));
  }

  synchronized @Nullable Instant last(String id) {
    Use localUse = localUses.get(id);
    Instant storedAt = stored.get(id);
    return localUse != null && (storedAt == null || localUse.at.isAfter(storedAt))
        ? localUse.at
        : storedAt;
  }

  synchronized void keepOnly(Set<String> ids) {
    localUses.keySet().retainAll(ids);
    stored.ids().stream().filter(id -> !ids.contains(id)).forEach(stored::dropLater);
  }
}

package io.relais.cluster;

import io.relais.storage.table.StoreFailure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What this node knows about damage to its store, from the [Scrubber], from a backup, or from a
/// node that has received a bad copy.
///
/// Owner: any thread.
public final class StoreHealth {
  private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

  private volatile @Nullable String damage;
  private volatile long cleanScrubMillis;

  StoreHealth() {}

  /// The error that names the damaged file. Null if no damage is known.
  public @Nullable String damage() {
    return damage;
  }

  /// When a scrub of all table files last ended without damage, in milliseconds since 1970. 0 if
  /// none has ended since the node started.
  public long cleanScrubMillis() {
    return cleanScrubMillis;
  }

  void onDamage(StoreFailure failure) {
    if (damage == null) {
      LOG.error("The store is damaged. {}", failure.getMessage());
    }
    damage = String.valueOf(failure.getMessage());
  }

  /// The damaged files have been set aside.
  void onReplaced() {
    damage = null;
  }

  void onCleanScrub(long nowMillis) {
    cleanScrubMillis = nowMillis;
  }
}

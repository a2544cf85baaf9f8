package io.relais.cluster.health;

import io.relais.storage.table.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Tracks known damage to this node's store. Damage is reported by the [Scrubber], by a backup, or
/// by a node that has received a bad copy.
///
/// Owner: any thread.
public final class StoreHealth {
  private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

  private volatile @Nullable StoreException damage;
  private volatile long cleanScrubMillis;

  public StoreHealth() {}

  /// Returns the error message that names the damaged file, or null if no damage is known.
  public @Nullable String damage() {
    StoreException known = damage;
    return known == null ? null : String.valueOf(known.getMessage());
  }

  public @Nullable StoreException failure() {
    return damage;
  }

  /// Whether data is known to be corrupt. A read error does not count, because it may be temporary.
  boolean isCorrupt() {
    StoreException known = damage;
    return known != null && !known.isReadError();
  }

  /// Returns when a scrub of all table files last finished without finding damage, in milliseconds
  /// since 1970. Returns 0 if no such scrub has finished since the node started.
  public long cleanScrubMillis() {
    return cleanScrubMillis;
  }

  public synchronized void onDamage(StoreException failure) {
    if (damage == null) {
      LOG.error("The store is damaged. {}", failure.getMessage());
    }
    if (!isCorrupt()) {
      damage = failure;
    }
  }

  /// Clears the damage. Called after the damaged files have been moved away.
  public void onReplaced() {
    damage = null;
  }

  synchronized void onCleanScrub(long nowMillis) {
    if (damage != null && !isCorrupt()) {
      LOG.info("All table files can be read again");
      damage = null;
    }
    cleanScrubMillis = nowMillis;
  }
}

package io.relais.cluster.health;

import io.relais.storage.table.StoreException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What this node knows about damage to its store, from the [Scrubber], from a backup, or from a
/// node that has received a bad copy.
///
/// Owner: any thread.
public final class StoreHealth {
  private static final Logger LOG = LoggerFactory.getLogger(StoreHealth.class);

  private volatile @Nullable StoreException damage;
  private volatile long cleanScrubMillis;

  public StoreHealth() {}

  /// The error that names the damaged file. Null if no damage is known.
  public @Nullable String damage() {
    StoreException known = damage;
    return known == null ? null : String.valueOf(known.getMessage());
  }

  public @Nullable StoreException failure() {
    return damage;
  }

  /// Whether data is known to be corrupt. A read error may be temporary.
  boolean isCorrupt() {
    StoreException known = damage;
    return known != null && !known.isReadError();
  }

  /// When a scrub of all table files last ended without damage, in milliseconds since 1970. 0 if
  /// none has ended since the node started.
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

  /// The damaged files have been set aside.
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

package io.relais.cluster.state;

import java.time.Duration;

/// Decides when a single node syncs writes for which no client is waiting. Every sync wears out
/// flash memory, so QoS 0 messages and the offsets of sinks share one sync per interval.
///
/// Owner: the applier. Any thread may call [#setInterval] and [#interval].
public final class SyncSchedule {
  /// The maximum delay of a sync while a command's outcome is waiting for it. This is also the
  /// shortest sync interval.
  public static final Duration SHORTEST = Duration.ofMillis(5);

  private static final long NEVER = Long.MAX_VALUE;

  private volatile Duration interval = SHORTEST;
  private long lastSyncMillis;
  private boolean hasUnsyncedWrites;
  private long outcomesDueMillis = NEVER;
  private long lingerEndMillis = NEVER;

  public void setInterval(Duration interval) {
    this.interval = interval;
  }

  public Duration interval() {
    return interval;
  }

  public void onUnsyncedWrite() {
    hasUnsyncedWrites = true;
  }

  /// Records that the result of a command cannot be sent until the next disk sync.
  public void onOutcomeHeld(long nowMillis) {
    outcomesDueMillis = Math.min(outcomesDueMillis, nowMillis + SHORTEST.toMillis());
  }

  /// Starts a linger period of [#SHORTEST], because subscribers are about to receive stored
  /// messages. During this period, their acknowledgements are held back for the next batch, so that
  /// they need no write of their own. The next sync ends the period early.
  public void beginLinger(long nowMillis) {
    lingerEndMillis = nowMillis + SHORTEST.toMillis();
  }

  public void endLinger() {
    lingerEndMillis = NEVER;
  }

  public boolean isLingering(long nowMillis) {
    return lingerEndMillis != NEVER && nowMillis < lingerEndMillis;
  }

  /// Records that a subscriber's acknowledgement was applied. It may already have been held back
  /// since [#beginLinger], so its sync is due no later than the end of that linger period.
  public void onAcknowledgement() {
    outcomesDueMillis = Math.min(outcomesDueMillis, lingerEndMillis);
  }

  /// Returns the time at which the applier must run again, even if nothing wakes it.
  public long wakeMillis() {
    return Math.min(dueMillis(), lingerEndMillis);
  }

  public void onSync(long nowMillis) {
    endLinger();
    lastSyncMillis = nowMillis;
    hasUnsyncedWrites = false;
    outcomesDueMillis = NEVER;
  }

  public boolean isPending() {
    return dueMillis() != NEVER;
  }

  /// Returns the time of the next sync. If the last sync was more than one interval ago, a new
  /// write is due for a sync immediately.
  public long dueMillis() {
    return Math.min(
        outcomesDueMillis, hasUnsyncedWrites ? lastSyncMillis + interval.toMillis() : NEVER);
  }
}

package io.relais.cluster.state;

import io.relais.storage.Command;
import java.time.Duration;

/// Decides when a single node syncs writes for which no client is waiting. Every sync wears flash
/// memory, so QoS 0 messages and the offsets of sinks share one sync per interval.
///
/// Owner: the applier. Any thread may call [#setInterval] and [#interval].
public final class SyncSchedule {
  /// How long a command whose outcome comes with the next sync can wait. This is also the shortest
  /// interval.
  public static final Duration SHORTEST = Duration.ofMillis(5);

  private static final long NEVER = Long.MAX_VALUE;

  private volatile Duration interval = SHORTEST;
  private long lastSyncMillis;
  private boolean hasUnsyncedWrites;
  private long outcomesDueMillis = NEVER;
  private long lingerEndMillis = NEVER;

  /// Whether nothing depends on this command being on disk, so that its outcome can leave as soon
  /// as it is written.
  public static boolean canWaitForInterval(Command command) {
    return switch (command) {
      case Command.Append append -> append.message().qos() == 0;
      case Command.RecordMessage unused -> true;
      case Command.Followed unused -> true;
      case Command.TrimStreams unused -> true;
      case Command.TrimReplayStreams unused -> true;
      default -> false;
    };
  }

  public void setInterval(Duration interval) {
    this.interval = interval;
  }

  public Duration interval() {
    return interval;
  }

  public void onUnsyncedWrite() {
    hasUnsyncedWrites = true;
  }

  /// An outcome is waiting for the next sync.
  public void onOutcomeHeld(long nowMillis) {
    outcomesDueMillis = Math.min(outcomesDueMillis, nowMillis + SHORTEST.toMillis());
  }

  /// Subscribers are about to get stored messages. For [#SHORTEST], their acknowledgements wait for
  /// the next batch, so that they need no write of their own. The next sync ends this period.
  public void beginLinger(long nowMillis) {
    lingerEndMillis = nowMillis + SHORTEST.toMillis();
  }

  public void endLinger() {
    lingerEndMillis = NEVER;
  }

  public boolean isLingering(long nowMillis) {
    return lingerEndMillis != NEVER && nowMillis < lingerEndMillis;
  }

  /// An acknowledgement was applied. If it may have lingered, that time counts toward its sync.
  public void onAcknowledgement() {
    outcomesDueMillis = Math.min(outcomesDueMillis, lingerEndMillis);
  }

  /// When the applier must run again, even if nobody wakes it.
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

  /// The time of the next sync. After a quiet interval, the first write is synced at once.
  public long dueMillis() {
    return Math.min(
        outcomesDueMillis, hasUnsyncedWrites ? lastSyncMillis + interval.toMillis() : NEVER);
  }
}

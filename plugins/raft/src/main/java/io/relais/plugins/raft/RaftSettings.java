package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/// The Ratis settings. Ratis's defaults do not suit a broker. For each line here, we have tested
/// what happens without it.
final class RaftSettings {
  /// The maximum size of a Raft log entry. One entry must be able to hold a whole batch of changes
  /// to the store.
  static final int ENTRY_BYTES_MAX = 32 << 20;

  /// The maximum number of entries in the queue of the thread that writes the log.
  static final int QUEUED_ENTRIES_MAX = RaftServerConfigKeys.Log.QUEUE_ELEMENT_LIMIT_DEFAULT;

  private static final Duration FIRST_ELECTION_MAX = Duration.ofMillis(300);

  private RaftSettings() {}

  static RaftProperties of(Consensus.Settings settings) {
    var all = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(all, List.of(settings.folder().toFile().getAbsoluteFile()));
    RaftConfigKeys.Rpc.setType(all, new LinkRpc());
    elections(all, settings.election());
    checkpoints(all);
    sizes(all);
    // Turn this option off, because it makes a follower hand entries to another thread to keep them
    // in order. [RaftRequestHandler] already keeps them in order.
    all.setBoolean(RaftServerConfigKeys.Log.APPEND_ENTRIES_COMPOSE_ENABLED_KEY, false);
    return all;
  }

  private static void elections(RaftProperties all, Duration election) {
    Duration first = election.compareTo(FIRST_ELECTION_MAX) < 0 ? election : FIRST_ELECTION_MAX;
    RaftServerConfigKeys.Rpc.setTimeoutMin(all, time(election));
    RaftServerConfigKeys.Rpc.setTimeoutMax(all, time(election.multipliedBy(3).dividedBy(2)));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(all, time(first));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(all, time(first.multipliedBy(2)));
    // By default, a leader that steps down cannot be elected again for 10 s. If no other node has
    // the whole log, there is no leader during this time.
    RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(all, time(election));
    // By default, Ratis closes the log if the process is paused for 60 s, for example on a
    // suspended machine.
    RaftServerConfigKeys.setCloseThreshold(all, TimeDuration.valueOf(1, TimeUnit.DAYS));
    // Allow time for a joining node to close and reopen its Raft log, which it does if it has to
    // load a snapshot.
    RaftServerConfigKeys.setStagingTimeout(all, TimeDuration.valueOf(20, TimeUnit.SECONDS));
    // The number of entries that a new member may lag behind when it becomes a voter. New entries
    // may be delayed until it has caught up.
    RaftServerConfigKeys.setStagingCatchupGap(all, 100);
    // The retry cache can expire early, because we detect duplicate entries by their sequence
    // numbers.
    RaftServerConfigKeys.RetryCache.setExpiryTime(all, TimeDuration.valueOf(10, TimeUnit.SECONDS));
  }

  /// Configures snapshots, which Relais calls checkpoints. Ratis creates them only on request, and
  /// Relais downloads them from other nodes without using Ratis.
  private static void checkpoints(RaftProperties all) {
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(all, false);
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(all, false);
    RaftServerConfigKeys.Snapshot.setTriggerWhenStopEnabled(all, false);
    // Allow a snapshot and a log purge after any entry. Ratis counts the minimum gap between two
    // snapshots or purges in entries, but each of our entries is a whole batch of changes.
    RaftServerConfigKeys.Snapshot.setCreationGap(all, 1);
    RaftServerConfigKeys.Log.setPurgeGap(all, 1);
    // Otherwise, the other nodes could not compact their logs while a node is down.
    RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(all, true);
    // Otherwise, Ratis writes and syncs a second entry after each commit, to notify the followers
    // of the commit. [EntryStream] notifies them instead.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(all, false);
  }

  private static void sizes(RaftProperties all) {
    // Keep the segments small, because Ratis caches whole segments on the heap. A larger entry
    // still fits, because its segment then exceeds the configured size.
    long cacheBytes = Math.min(64L << 20, Runtime.getRuntime().maxMemory() / 16);
    RaftServerConfigKeys.Log.setSegmentSizeMax(all, SizeInBytes.valueOf(cacheBytes / 2));
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(all, 2);
    RaftServerConfigKeys.Log.setSegmentCacheSizeMax(all, SizeInBytes.valueOf(cacheBytes));
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(all, SizeInBytes.valueOf(ENTRY_BYTES_MAX));
    // Room for the largest entry and its length.
    RaftServerConfigKeys.Log.setWriteBufferSize(all, SizeInBytes.valueOf(ENTRY_BYTES_MAX + 8));
    RaftServerConfigKeys.Write.setByteLimit(all, SizeInBytes.valueOf(2L * ENTRY_BYTES_MAX));
  }

  private static TimeDuration time(Duration duration) {
    return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
  }
}

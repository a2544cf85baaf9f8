package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.ReplicatedLog.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Reads the files of a [RaftLog] that is not open. Reading needs no leader and does not modify the
/// files.
public final class LogFiles implements Consensus.StoredLog {
  private final Path root;

  /// @param folder the log's folder, as given in [Consensus.Settings]
  public LogFiles(Path folder, UUID cluster) {
    this.root = folder.resolve(cluster.toString());
  }

  @Override
  public long committed() throws IOException {
    return SyncedMark.read(root);
  }

  @Override
  public void check(Consensus.@Nullable Expected expected, boolean hasJoined) throws IOException {
    var inspection = new LogInspection(root);
    if (expected != null) {
      var unused = inspection.checkEntries(expected);
    }
    inspection.checkVotes(hasJoined || expected == null);
    inspection.checkVoters(hasJoined && expected != null);
  }

  @Override
  public long read(long after, long last, BiConsumer<Position, byte[]> consumer)
      throws IOException {
    long reached = after;
    for (Segment segment : Segment.allIn(root.resolve("current"))) {
      long next = reached + 1;
      if (segment.first() <= next && next <= Math.min(segment.last(), last)) {
        Segment.Contents contents =
            segment.read(
                entry -> {
                  long index = entry.getIndex();
                  if (index >= next && index <= last && entry.hasStateMachineLogEntry()) {
                    consumer.accept(
                        new Position(entry.getTerm(), index),
                        entry.getStateMachineLogEntry().getLogData().toByteArray());
                  }
                });
        reached = Math.clamp(contents.last(), reached, last);
      }
    }
    return reached;
  }
}

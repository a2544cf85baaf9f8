package io.relais.plugins.raft;

import io.relais.cluster.log.Consensus;
import io.relais.cluster.log.ReplicatedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import java.util.function.Consumer;

/// Keeps the log of a cluster with Apache Ratis.
public record Raft() implements Consensus {
  @Override
  public Log open(Settings settings, ReplicatedLog.Replica replica, Consumer<Throwable> failed) {
    return new RaftLog(settings, replica, failed);
  }

  @Override
  public StoredLog stored(Path folder, UUID cluster) {
    return new LogFiles(folder, cluster);
  }

  @Override
  public void empty(Path folder) throws IOException {
    RaftLog.empty(folder);
  }
}

package io.relais.plugins.raft;

import io.relais.storage.PrivateFiles;
import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;

/// Syncs this node's term and vote to disk before they are sent to another node. Ratis replaces its
/// `raft-meta` file with a new one, but does not sync the directory. A power failure could bring
/// the old file back, and the node could then vote twice in a term.
///
/// Owner: any thread. If two threads race, both sync.
final class VoteFile {
  private volatile @Nullable RaftStorageMetadata synced;

  /// Touches the disk only if the term or the vote has changed.
  void sync(RaftServer.Division division) throws IOException {
    RaftStorage storage = division.getRaftStorage();
    RaftStorageMetadata now = storage.getMetadataFile().getMetadata();
    if (!now.equals(synced)) {
      try {
        PrivateFiles.sync(storage.getStorageDir().getCurrentDir().toPath());
      } catch (IOException e) {
        // An interrupt only means that an election was stopped. It does not indicate a disk
        // failure.
        if (!Thread.currentThread().isInterrupted()) {
          division.getStateMachine().event().notifyLogFailed(e, null);
        }
        throw e;
      }
      synced = now;
    }
  }
}

package io.relais.node.feature;

import io.relais.api.HistoryStatus;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Backup;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// A feature that keeps a history. Each node of a cluster has its own copy, which is not part of
/// the replicated store, so backups and changes of the members must ask about it.
///
/// Owner: any thread that may block.
public interface HistoryKeeper extends Backup.Lender {
  /// Does not block.
  ///
  /// @return null if the node is not in a cluster
  @Nullable HistoryStatus historyStatus();

  /// Checks whether this node's history is fit for a backup.
  ///
  /// @return what the history lacks, or null if it is complete
  /// @throws ApiException if the history is damaged, or if another node can supply a better backup
  @Nullable String checkBackup() throws IOException;

  /// Describes the points that the history is known to have missed. Unlike the result of
  /// [#checkBackup], this does not make a backup incomplete, because no later backup can have them.
  ///
  /// @return null if the history has no gaps
  @Nullable String describeGaps() throws IOException;

  /// Checks whether the cluster keeps all points if it loses a member.
  ///
  /// @return a warning if that cannot be known because the member is unreachable, otherwise null
  /// @throws ApiException if the member is reachable, and no other member has all its points
  @Nullable String checkRemoval(String member);
}

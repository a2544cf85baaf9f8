package io.relais.cluster.checkpoint;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.io.IOException;

/// Stores the checkpoints of a node, and downloads checkpoints from other nodes.
///
/// Owner: any thread.
public interface CheckpointStorage {
  /// Thrown if a downloaded checkpoint fails verification. The node that sent it has been notified.
  final class DamagedCopyException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedCopyException(String source, StoreException cause) {
      super("The copy from %s is damaged: %s".formatted(source, cause.getMessage()), cause);
    }
  }

  /// Returns the log position of the newest checkpoint, or [Position#NONE] if there is no
  /// checkpoint.
  Position newest();

  /// Begins a checkpoint by copying the store's tables, which must not change during the call. The
  /// copy is quick.
  void begin(Tables tables) throws IOException;

  /// Makes the copy from [#begin] durable.
  ///
  /// @param at the last log entry that the copy contains
  void finish(Position at) throws IOException;

  /// Whether the log must keep its old entries, because another node is downloading a checkpoint,
  /// or has recently done so, and needs the entries after it.
  boolean needsLog();

  /// Deletes the checkpoints that were held for other nodes, and are no longer needed.
  void release() throws IOException;

  /// Downloads and verifies the newest checkpoint of another node.
  ///
  /// @return the name of the checkpoint, or an empty string if the other node has no checkpoint
  ///   newer than `after`
  /// @throws DamagedCopyException if the verification fails
  String download(String from, Position after) throws IOException;

  /// Accepts the downloaded checkpoint, so that it is used when the store is next opened.
  void accept(String name) throws IOException;
}

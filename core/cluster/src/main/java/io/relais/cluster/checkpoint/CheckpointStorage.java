package io.relais.cluster.checkpoint;

import io.relais.cluster.log.ReplicatedLog.Position;
import io.relais.storage.table.StoreException;
import io.relais.storage.table.Tables;
import java.io.IOException;

/// The checkpoints of a node, and its means to copy one from another node.
///
/// Owner: any thread.
public interface CheckpointStorage {
  /// A downloaded checkpoint has failed its verification. Its source has been told.
  final class DamagedCopyException extends IOException {
    private static final long serialVersionUID = 1;

    public DamagedCopyException(String source, StoreException cause) {
      super("The copy from %s is damaged: %s".formatted(source, cause.getMessage()), cause);
    }
  }

  /// Returns [Position#NONE] if there is none.
  Position newest();

  /// Copies the tables, which must not change meanwhile. This is quick.
  void begin(Tables tables) throws IOException;

  /// Makes the copy from [#begin] durable.
  ///
  /// @param at the last entry that it contains
  void finish(Position at) throws IOException;

  /// Whether another node needs the entries after an older checkpoint.
  boolean needsLog();

  /// Deletes the checkpoints that were held for other nodes, and are no longer needed.
  void release() throws IOException;

  /// Downloads and verifies the newest checkpoint of another node.
  ///
  /// @return its name, or an empty string if that node has none after this position
  /// @throws DamagedCopyException if the verification fails
  String download(String from, Position after) throws IOException;

  /// Makes the download the checkpoint that the next opening of the state uses.
  void accept(String name) throws IOException;
}

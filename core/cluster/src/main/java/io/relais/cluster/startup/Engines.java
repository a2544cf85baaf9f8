package io.relais.cluster.startup;

import io.relais.cluster.log.Consensus;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.io.IOException;
import java.nio.file.Path;

/// The storage and Raft implementations that a cluster node gets from plugins.
///
/// @param tables opens the node's tables
/// @param cacheBytes the cache size for those tables
public record Engines(TableEngine tables, long cacheBytes, Consensus consensus) {
  /// Opens the node's tables, after removing any incomplete data that a power cut has left at the
  /// end of the write-ahead log.
  ///
  /// @throws StoreException if the tables are damaged
  Tables openTables(Path folder) throws IOException {
    TableEngine.requireNone(tables.checkAndCutLog(folder));
    return tables.open(folder, cacheBytes);
  }
}

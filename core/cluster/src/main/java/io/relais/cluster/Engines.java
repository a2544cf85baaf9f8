package io.relais.cluster;

import io.relais.cluster.log.Consensus;
import io.relais.storage.table.TableEngine;
import io.relais.storage.table.Tables;
import java.nio.file.Path;

/// What a member needs from plugins.
///
/// @param cacheBytes for the tables
public record Engines(TableEngine tables, long cacheBytes, Consensus consensus) {
  Tables openTables(Path folder) {
    return tables.open(folder, cacheBytes);
  }
}

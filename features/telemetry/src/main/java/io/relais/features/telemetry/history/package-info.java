/// Keeps the history of this node whole. `HistoryFeed` adds imports, deletions and writes to the
/// stream of a rule, and `HistoryRepair` copies the history of another node.
@NullMarked
package io.relais.features.telemetry.history;

import org.jspecify.annotations.NullMarked;

/// Keeps the history of this node whole. `HistoryFeed` adds imports, deletions and writes to the
/// stream of a rule, and `HistoryRepair` copies the history of another node when `Completeness`
/// finds that it has more. `HistoryFreshness` warns queries that points may be missing.
@NullMarked
package io.relais.features.telemetry.history;

import org.jspecify.annotations.NullMarked;

/// The REST endpoints that query, export, import and delete the points of the history. Start with
/// `HistoryEndpoints`.
@NullMarked
package io.relais.features.telemetry.historyapi;

import org.jspecify.annotations.NullMarked;

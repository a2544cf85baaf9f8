/// Opens, checks, repairs and compacts the database file. Start with `HistoryFile`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.file;

import org.jspecify.annotations.NullMarked;

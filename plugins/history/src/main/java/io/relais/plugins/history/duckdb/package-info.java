/// Connects to DuckDB and classifies its errors. Start with `Database`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.duckdb;

import org.jspecify.annotations.NullMarked;

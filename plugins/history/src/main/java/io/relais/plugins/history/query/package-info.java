/// Runs chart queries, InfluxQL scans, exports and the SQL that users write. Start with
/// `DuckQueries`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.query;

import org.jspecify.annotations.NullMarked;

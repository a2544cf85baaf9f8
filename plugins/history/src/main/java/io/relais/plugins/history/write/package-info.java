/// Writes, merges and deletes points, and runs maintenance between batches. Start with `Catalog`
/// and `MeasurementWriter`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.write;

import org.jspecify.annotations.NullMarked;

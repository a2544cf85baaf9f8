/// Describes how the points of a measurement are laid out in tables, columns and series. Start with
/// `StoredMeasurement`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.table;

import org.jspecify.annotations.NullMarked;

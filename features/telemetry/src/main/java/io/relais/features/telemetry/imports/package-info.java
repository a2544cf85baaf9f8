/// Imports files, such as CSV and Parquet files, into the history.
@NullMarked
package io.relais.features.telemetry.imports;

import org.jspecify.annotations.NullMarked;

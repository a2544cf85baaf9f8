/// Imports files, such as CSV and Parquet files, into the built-in time series database.
@NullMarked
package io.relais.features.telemetry.imports;

import org.jspecify.annotations.NullMarked;

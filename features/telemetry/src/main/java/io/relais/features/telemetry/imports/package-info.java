/// From a CSV or Parquet file to the history.
@NullMarked
package io.relais.features.telemetry.imports;

import org.jspecify.annotations.NullMarked;

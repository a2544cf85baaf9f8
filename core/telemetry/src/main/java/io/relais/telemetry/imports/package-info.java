/// From a CSV or Parquet file to the history.
@NullMarked
package io.relais.telemetry.imports;

import org.jspecify.annotations.NullMarked;

/// Stores points in DuckDB, and answers queries.
@NullMarked
package io.relais.telemetry.history;

import org.jspecify.annotations.NullMarked;

/// Parses line protocol for databases, in the same way as InfluxDB 1. Data rules use a more
/// tolerant parser.
@NullMarked
package io.relais.features.telemetry.lines;

import org.jspecify.annotations.NullMarked;

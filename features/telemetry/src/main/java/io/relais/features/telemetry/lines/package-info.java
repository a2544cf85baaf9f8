/// The line protocol as InfluxDB 1 reads it, for databases. Data rules have a more tolerant reader.
@NullMarked
package io.relais.features.telemetry.lines;

import org.jspecify.annotations.NullMarked;

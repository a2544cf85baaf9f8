/// Reads a database of a running InfluxDB 1, to move it to Relais.
@NullMarked
package io.relais.cli.influxdb;

import org.jspecify.annotations.NullMarked;

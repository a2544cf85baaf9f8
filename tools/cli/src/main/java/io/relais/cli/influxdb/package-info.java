/// Reads a database from a running InfluxDB 1 server, to migrate it to Relais.
@NullMarked
package io.relais.cli.influxdb;

import org.jspecify.annotations.NullMarked;

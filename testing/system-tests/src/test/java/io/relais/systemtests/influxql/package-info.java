/// Tests that compare the InfluxDB-compatible endpoints with a real InfluxDB, and use them with
/// real InfluxDB clients.
@NullMarked
package io.relais.systemtests.influxql;

import org.jspecify.annotations.NullMarked;

/// The InfluxDB query endpoint, compared with the real InfluxDB and used by its real clients.
@NullMarked
package io.relais.systemtests.influxql;

import org.jspecify.annotations.NullMarked;

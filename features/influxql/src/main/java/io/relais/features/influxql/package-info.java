/// Serves the history through the read-only query API of InfluxDB 1.
///
/// `QueryEndpoint` receives a request, `StatementParser` reads its statements, `SelectQuery` or
/// `ShowQuery` runs each statement on a snapshot of the history, and `ResponseWriter` writes the
/// JSON.
@NullMarked
package io.relais.features.influxql;

import org.jspecify.annotations.NullMarked;

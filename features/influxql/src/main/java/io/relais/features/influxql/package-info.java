/// Serves the history through the HTTP API of InfluxDB 1.
///
/// `QueryEndpoint` receives a query request, `StatementParser` parses its statements, `SelectQuery`
/// or `ShowQuery` runs each statement on a snapshot of the history, and `ResponseWriter` writes the
/// JSON. `WriteEndpoint` handles writes to databases.
@NullMarked
package io.relais.features.influxql;

import org.jspecify.annotations.NullMarked;

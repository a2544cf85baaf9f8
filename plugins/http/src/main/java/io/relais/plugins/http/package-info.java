/// Sinks over HTTP: InfluxDB, and any service that takes JSON.
@NullMarked
package io.relais.plugins.http;

import org.jspecify.annotations.NullMarked;

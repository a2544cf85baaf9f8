/// HTTP-based sinks for InfluxDB, and for any service that accepts JSON.
@NullMarked
package io.relais.plugins.http;

import org.jspecify.annotations.NullMarked;

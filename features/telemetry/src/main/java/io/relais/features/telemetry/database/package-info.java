/// Accepts the write requests of InfluxDB clients. Start with `DatabaseWrite`.
@NullMarked
package io.relais.features.telemetry.database;

import org.jspecify.annotations.NullMarked;

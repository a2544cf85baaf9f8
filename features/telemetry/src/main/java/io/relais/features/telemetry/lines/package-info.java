/// Parses the line protocol that clients send to the InfluxDB API, in the same way as InfluxDB 1.
/// Line protocol in MQTT payloads is read by a different, more tolerant parser.
@NullMarked
package io.relais.features.telemetry.lines;

import org.jspecify.annotations.NullMarked;

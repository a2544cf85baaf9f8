/// Follows the streams of the store, and writes their points to the history and to sinks.
@NullMarked
package io.relais.telemetry;

import org.jspecify.annotations.NullMarked;

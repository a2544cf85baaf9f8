/// The objects that Relais passes to sinks.
@NullMarked
package io.relais.telemetry.sink;

import org.jspecify.annotations.NullMarked;

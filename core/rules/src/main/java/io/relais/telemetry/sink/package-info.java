/// What Relais hands to sinks.
@NullMarked
package io.relais.telemetry.sink;

import org.jspecify.annotations.NullMarked;

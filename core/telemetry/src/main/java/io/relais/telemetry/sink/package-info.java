/// Writes points to databases and services outside of Relais.
@NullMarked
package io.relais.telemetry.sink;

import org.jspecify.annotations.NullMarked;

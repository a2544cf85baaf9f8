/// Telemetry as a feature of a node, with its calls.
@NullMarked
package io.relais.features.telemetry;

import org.jspecify.annotations.NullMarked;

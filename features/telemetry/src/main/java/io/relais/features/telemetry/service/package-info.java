/// Runs the data rules and sinks of a node. `Telemetry` wires the layers below, and is what the
/// endpoints use.
@NullMarked
package io.relais.features.telemetry.service;

import org.jspecify.annotations.NullMarked;

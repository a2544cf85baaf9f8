/// The telemetry feature of a node, with its REST endpoints.
@NullMarked
package io.relais.features.telemetry;

import org.jspecify.annotations.NullMarked;

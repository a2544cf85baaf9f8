/// Proposes a rule from the messages that it will read.
@NullMarked
package io.relais.features.telemetry.proposal;

import org.jspecify.annotations.NullMarked;

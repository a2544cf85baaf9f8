/// Proposes a rule from the messages that it will read.
@NullMarked
package io.relais.telemetry.proposal;

import org.jspecify.annotations.NullMarked;

/// Proposes a data rule from samples of the messages that the rule will read.
@NullMarked
package io.relais.features.telemetry.proposal;

import org.jspecify.annotations.NullMarked;

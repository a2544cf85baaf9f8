/// Transforms a recorded message into the messages that a rule republishes.
@NullMarked
package io.relais.features.telemetry.republish;

import org.jspecify.annotations.NullMarked;

/// From a message to the messages that a rule publishes.
@NullMarked
package io.relais.features.telemetry.republish;

import org.jspecify.annotations.NullMarked;

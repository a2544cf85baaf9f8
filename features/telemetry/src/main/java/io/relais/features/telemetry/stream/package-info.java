/// The streams of data rules, and their followers: sinks, republishing and value alarms.
@NullMarked
package io.relais.features.telemetry.stream;

import org.jspecify.annotations.NullMarked;

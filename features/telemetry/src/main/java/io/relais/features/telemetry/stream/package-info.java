/// The streams of data rules, and their followers: sinks, republishing and alarms on values.
@NullMarked
package io.relais.features.telemetry.stream;

import org.jspecify.annotations.NullMarked;

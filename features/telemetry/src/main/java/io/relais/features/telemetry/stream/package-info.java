/// Records the messages of data rules in the store, and delivers them to sinks, republishing and
/// alarms.
@NullMarked
package io.relais.features.telemetry.stream;

import org.jspecify.annotations.NullMarked;

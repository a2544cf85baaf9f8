/// Records the messages of data rules in the store, and delivers them to sinks. Start with
/// `StreamKeeper`, and then `Follower`.
@NullMarked
package io.relais.features.telemetry.stream;

import org.jspecify.annotations.NullMarked;

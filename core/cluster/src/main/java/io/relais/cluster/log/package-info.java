/// A log of entries that several nodes share: [io.relais.cluster.log.ReplicatedLog], and the Raft
/// library behind it.
@NullMarked
package io.relais.cluster.log;

import org.jspecify.annotations.NullMarked;

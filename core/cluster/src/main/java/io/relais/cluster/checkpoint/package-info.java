/// Creates checkpoints, which are copies of the tables at one log entry, and transfers them between
/// nodes. Start with `CheckpointKeeper`.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.checkpoint;

import org.jspecify.annotations.NullMarked;

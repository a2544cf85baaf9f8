/// Creates checkpoints, which are copies of a node's tables after a specific log entry, and
/// transfers them between nodes. Start with `CheckpointKeeper`.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.checkpoint;

import org.jspecify.annotations.NullMarked;

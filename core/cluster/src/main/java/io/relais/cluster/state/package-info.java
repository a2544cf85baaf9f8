/// Applies log entries to the state of this node, and records the node's position in the log. Start
/// with `NodeState` and `EntryApplier`.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.state;

import org.jspecify.annotations.NullMarked;

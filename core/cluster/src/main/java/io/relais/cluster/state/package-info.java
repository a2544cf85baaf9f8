/// Applies log entries to the state of this node, and records how far the node has come. Start with
/// `NodeState` and `EntryApplier`.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.state;

import org.jspecify.annotations.NullMarked;

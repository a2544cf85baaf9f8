/// Puts commands in order and applies them: `LocalOrder` on a single node, and `ReplicatedOrder` in
/// a cluster.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.ordering;

import org.jspecify.annotations.NullMarked;

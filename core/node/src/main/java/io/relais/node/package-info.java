/// A running node. `Node` is the only class that creates the parts of a node and connects them.
///
/// The subpackages are layers. ARCHITECTURE.md lists them, and `LayersTest` checks their order.
@NullMarked
package io.relais.node;

import org.jspecify.annotations.NullMarked;

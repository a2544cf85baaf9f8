/// The `Store`, which takes commands from the broker, and the classes that connect its parts on a
/// single node or in a cluster.
///
/// The subpackages are layers. ARCHITECTURE.md lists them, and `LayersTest` checks their order.
@NullMarked
package io.relais.cluster;

import org.jspecify.annotations.NullMarked;

/// Installs, upgrades and repairs groups of nodes. `ManagedGroup` has one method for each command.
///
/// The subpackages are layers. ARCHITECTURE.md lists them, and `LayersTest` checks their order.
@NullMarked
package io.relais.manager;

import org.jspecify.annotations.NullMarked;

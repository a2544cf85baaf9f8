/// Installs, upgrades and repairs groups of nodes. `ManagedGroup` has one method for each command,
/// and `OpenGroup` has the state that the commands share.
///
/// The subpackages are layers. ARCHITECTURE.md lists them, and `LayersTest` checks their order.
@NullMarked
package io.relais.manager;

import org.jspecify.annotations.NullMarked;

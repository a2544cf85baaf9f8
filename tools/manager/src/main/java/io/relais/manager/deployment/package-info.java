/// Changes all nodes of a managed broker in a safe order: installs, upgrades, repairs and restores
/// them. Start with `Deployment`.
///
/// This package is internal.
@NullMarked
package io.relais.manager.deployment;

import org.jspecify.annotations.NullMarked;

/// Installs, upgrades and repairs groups of nodes. See ARCHITECTURE.md.
@NullMarked
package io.relais.manager;

import org.jspecify.annotations.NullMarked;

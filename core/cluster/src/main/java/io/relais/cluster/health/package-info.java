/// Detects full disks, damaged files and slow nodes, and decides how the node reacts. Start with
/// `HealthMonitor`.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.health;

import org.jspecify.annotations.NullMarked;

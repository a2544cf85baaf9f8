/// Models the desired state of a group (one managed broker: a single node or a cluster), and the
/// files in which the manager stores it. Start with `Group`.
///
/// This package is internal.
@NullMarked
package io.relais.manager.group;

import org.jspecify.annotations.NullMarked;

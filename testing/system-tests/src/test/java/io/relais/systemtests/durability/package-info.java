/// Tests which data survives kills, power cuts, and disks that fail, fill up or are slow. See
/// `docs/internals/crash-tests.md`.
@NullMarked
package io.relais.systemtests.durability;

import org.jspecify.annotations.NullMarked;

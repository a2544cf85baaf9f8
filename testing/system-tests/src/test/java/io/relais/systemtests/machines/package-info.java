/// Runs random workloads against real node processes with random amounts of memory and numbers of
/// cores, to find faults in how a node limits its memory use. See docs/internals/machine-tests.md.
@NullMarked
package io.relais.systemtests.machines;

import org.jspecify.annotations.NullMarked;

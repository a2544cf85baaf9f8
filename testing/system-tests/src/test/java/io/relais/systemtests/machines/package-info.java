/// Runs generated workloads against real processes on generated machines, to find faults in the
/// memory model. See docs/internals/machine-tests.md.
@NullMarked
package io.relais.systemtests.machines;

import org.jspecify.annotations.NullMarked;

/// Simulates a cluster on one thread in virtual time. See docs/internals/simulation.md.
@NullMarked
package io.relais.lab.simulation;

import org.jspecify.annotations.NullMarked;

/// The cluster on one thread in virtual time, see docs/internals/simulation.md.
@NullMarked
package io.relais.lab.simulation;

import org.jspecify.annotations.NullMarked;

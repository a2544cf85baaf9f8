/// Runs random sequences of client actions, and compares each session with a model of which
/// messages must and may arrive.
@NullMarked
package io.relais.systemtests.model;

import org.jspecify.annotations.NullMarked;

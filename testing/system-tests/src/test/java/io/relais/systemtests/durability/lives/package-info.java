/// Random clients of a broker that has many short lives, each held to what it may believe.
/// `docs/internals/crash-tests.md` tells it.
@NullMarked
package io.relais.systemtests.durability.lives;

import org.jspecify.annotations.NullMarked;

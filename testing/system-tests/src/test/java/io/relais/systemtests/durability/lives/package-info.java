/// Runs random clients against a broker that is restarted many times, and checks the guarantees
/// given to each client. See `docs/internals/crash-tests.md`.
@NullMarked
package io.relais.systemtests.durability.lives;

import org.jspecify.annotations.NullMarked;

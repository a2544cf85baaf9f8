/// The `relais` command. Start with `Main`. ARCHITECTURE.md describes the broker that the command
/// runs.
@NullMarked
package io.relais.cli;

import org.jspecify.annotations.NullMarked;

/// The persistent data of a node: the commands, the state that they change, the data directory, and
/// backups. See docs/internals/paths.md.
@NullMarked
package io.relais.storage;

import org.jspecify.annotations.NullMarked;

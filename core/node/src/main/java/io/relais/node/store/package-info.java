/// Opens the configured store, and writes backups of it. Start with `Stores`.
///
/// This package is internal.
@NullMarked
package io.relais.node.store;

import org.jspecify.annotations.NullMarked;

/// The sorted key-value store that holds the broker's persistent data: its interfaces, an
/// implementation on the heap, and helpers that encode keys and values. See ARCHITECTURE.md.
@NullMarked
package io.relais.storage.table;

import org.jspecify.annotations.NullMarked;

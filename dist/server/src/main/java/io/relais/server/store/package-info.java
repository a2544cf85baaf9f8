/// Offline tools for a store, such as export and import of its contents as JSON lines.
@NullMarked
package io.relais.server.store;

import org.jspecify.annotations.NullMarked;

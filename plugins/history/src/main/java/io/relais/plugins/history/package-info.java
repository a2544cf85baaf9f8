/// The history, which uses DuckDB. Start with `DuckHistory`.
///
/// The subpackages are layers. ARCHITECTURE.md lists them, and `LayersTest` checks their order.
@NullMarked
package io.relais.plugins.history;

import org.jspecify.annotations.NullMarked;

/// The built-in database for points, in DuckDB.
@NullMarked
package io.relais.plugins.history;

import org.jspecify.annotations.NullMarked;

/// The interface of the history, which stores data points and runs queries on them. The built-in
/// implementation uses DuckDB.
@NullMarked
package io.relais.rules.history;

import org.jspecify.annotations.NullMarked;

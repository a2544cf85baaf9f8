/// Decides when data expires, and deletes it or reduces it to 15-minute aggregates. Start with
/// `Expiry`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.retention;

import org.jspecify.annotations.NullMarked;

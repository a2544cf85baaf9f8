/// Decides when data expires, and deletes or summarizes it. Start with `Expiry`.
///
/// This package is internal.
@NullMarked
package io.relais.plugins.history.retention;

import org.jspecify.annotations.NullMarked;

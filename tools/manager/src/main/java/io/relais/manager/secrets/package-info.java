/// Creates and stores the passwords and certificates of a managed broker. Start with `Secrets`.
///
/// This package is internal.
@NullMarked
package io.relais.manager.secrets;

import org.jspecify.annotations.NullMarked;

/// Prepares the package and the configuration files that an instance should run. Start with
/// `Release`.
///
/// This package is internal.
@NullMarked
package io.relais.manager.release;

import org.jspecify.annotations.NullMarked;

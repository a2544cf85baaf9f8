/// Creates and deletes the machines of a managed broker at a cloud provider. Start with `Cloud`.
///
/// This package is internal.
@NullMarked
package io.relais.manager.cloud;

import org.jspecify.annotations.NullMarked;

/// The exception with which any module can fail a REST request. The client receives it as a problem
/// document (RFC 9457).
///
/// This package is internal.
@NullMarked
package io.relais.runtime.problem;

import org.jspecify.annotations.NullMarked;

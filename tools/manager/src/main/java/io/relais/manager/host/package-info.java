/// Runs programs and shell scripts, on this machine or through SSH. Start with `Host`.
///
/// This package is internal.
@NullMarked
package io.relais.manager.host;

import org.jspecify.annotations.NullMarked;

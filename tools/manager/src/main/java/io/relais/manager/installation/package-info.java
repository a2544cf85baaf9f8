/// Inspects and changes one instance on its host. Start with `Installation`.
///
/// This package is internal.
@NullMarked
package io.relais.manager.installation;

import org.jspecify.annotations.NullMarked;

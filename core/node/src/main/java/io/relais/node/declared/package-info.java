/// Makes the stored state match a declaration: the files that `relais ctl apply` applies. See
/// docs/from-git.md.
@NullMarked
package io.relais.node.declared;

import org.jspecify.annotations.NullMarked;

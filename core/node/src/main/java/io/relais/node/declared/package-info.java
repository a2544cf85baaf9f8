/// Makes the stored state match a declaration. See docs/from-git.md.
@NullMarked
package io.relais.node.declared;

import org.jspecify.annotations.NullMarked;

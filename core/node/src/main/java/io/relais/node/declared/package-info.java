/// Makes what is stored match a declaration, see docs/from-git.md.
@NullMarked
package io.relais.node.declared;

import org.jspecify.annotations.NullMarked;

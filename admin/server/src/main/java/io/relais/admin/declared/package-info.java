/// The endpoints for declarations, and the kernel's sections of a declaration.
@NullMarked
package io.relais.admin.declared;

import org.jspecify.annotations.NullMarked;

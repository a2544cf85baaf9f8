/// The calls for declarations, and the sections of the kernel.
@NullMarked
package io.relais.admin.declared;

import org.jspecify.annotations.NullMarked;

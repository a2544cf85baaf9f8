/// The endpoints for declarations (the files that `relais ctl apply` reads), and the sections of a
/// declaration that the kernel handles, such as `users` and `api-keys`.
@NullMarked
package io.relais.admin.declared;

import org.jspecify.annotations.NullMarked;

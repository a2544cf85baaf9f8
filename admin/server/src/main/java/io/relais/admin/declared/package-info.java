/// The endpoints for `relais ctl apply`, which configures the broker from files, and the code for
/// the core sections of those files, such as `users` and `api-keys`.
@NullMarked
package io.relais.admin.declared;

import org.jspecify.annotations.NullMarked;

/// Prevents changes to the configuration or to users from widening the permissions of a tenant's
/// clients.
@NullMarked
package io.relais.node.tenant;

import org.jspecify.annotations.NullMarked;

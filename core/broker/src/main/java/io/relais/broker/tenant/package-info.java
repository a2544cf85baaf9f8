/// Tenants: who belongs to which, and what each may use.
@NullMarked
package io.relais.broker.tenant;

import org.jspecify.annotations.NullMarked;

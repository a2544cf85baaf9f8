/// Tenants: which clients belong to each tenant, and which resources each tenant may use.
@NullMarked
package io.relais.broker.tenant;

import org.jspecify.annotations.NullMarked;

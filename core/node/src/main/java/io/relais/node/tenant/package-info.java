/// Keeps changes of the configuration and of users from widening what a tenant's clients may do.
@NullMarked
package io.relais.node.tenant;

import org.jspecify.annotations.NullMarked;

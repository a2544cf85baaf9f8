/// Moves clients to the cluster nodes that have fewer clients.
@NullMarked
package io.relais.features.rebalance;

import org.jspecify.annotations.NullMarked;

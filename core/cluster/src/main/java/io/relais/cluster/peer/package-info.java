/// The communication between the nodes of a cluster, other than the entries of their log.
@NullMarked
package io.relais.cluster.peer;

import org.jspecify.annotations.NullMarked;

/// The connections between the nodes of a cluster: status checks, direct links, file transfers, and
/// the transport of log entries.
@NullMarked
package io.relais.cluster.peer;

import org.jspecify.annotations.NullMarked;

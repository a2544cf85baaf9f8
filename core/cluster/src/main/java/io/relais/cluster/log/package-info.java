/// The interfaces of the log that a cluster's nodes share. The cluster uses
/// [io.relais.cluster.log.ReplicatedLog], which plugins implement with Raft or an external service.
@NullMarked
package io.relais.cluster.log;

import org.jspecify.annotations.NullMarked;

/// Tracks which nodes belong to the cluster, where they are, and whether a majority of them is
/// available. Start with `KnownMembers`.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.membership;

import org.jspecify.annotations.NullMarked;

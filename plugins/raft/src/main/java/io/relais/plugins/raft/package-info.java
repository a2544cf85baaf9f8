/// Lets the nodes of a cluster agree on their log, with Apache Ratis.
@NullMarked
package io.relais.plugins.raft;

import org.jspecify.annotations.NullMarked;

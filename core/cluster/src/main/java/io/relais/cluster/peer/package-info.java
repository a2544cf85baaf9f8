/// What the nodes of a cluster tell each other besides the entries of their log.
@NullMarked
package io.relais.cluster.peer;

import org.jspecify.annotations.NullMarked;

/// Several nodes that share a log, and are one broker.
@NullMarked
package io.relais.systemtests.cluster;

import org.jspecify.annotations.NullMarked;

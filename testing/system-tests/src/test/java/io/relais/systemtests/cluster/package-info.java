/// Tests of several nodes that share a log and act as one broker.
@NullMarked
package io.relais.systemtests.cluster;

import org.jspecify.annotations.NullMarked;

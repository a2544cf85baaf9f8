/// Tests of the load generator `relais bench`, against a node and against a faulty server.
@NullMarked
package io.relais.systemtests.bench;

import org.jspecify.annotations.NullMarked;

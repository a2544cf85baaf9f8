/// Tests of sinks against real databases and stub servers, without a broker.
@NullMarked
package io.relais.systemtests.sinks;

import org.jspecify.annotations.NullMarked;

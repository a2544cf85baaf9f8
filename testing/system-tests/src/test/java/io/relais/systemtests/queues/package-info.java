/// Tests of queues whose messages are distributed to the members of a shared subscription group:
/// during membership changes, at their limits and across restarts.
@NullMarked
package io.relais.systemtests.queues;

import org.jspecify.annotations.NullMarked;

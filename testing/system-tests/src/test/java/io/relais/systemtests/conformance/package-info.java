/// Black-box tests for each statement of the MQTT standards, and the ledger that tracks their
/// coverage.
@NullMarked
package io.relais.systemtests.conformance;

import org.jspecify.annotations.NullMarked;

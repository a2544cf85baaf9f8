/// Black-box tests for each statement of the MQTT standards, and the code that tracks which
/// statements have tests.
@NullMarked
package io.relais.systemtests.conformance;

import org.jspecify.annotations.NullMarked;

/// Shared test support for Relais: a raw MQTT client, wire transcripts, brokers to test against,
/// and the annotation that links a test to a statement of the MQTT standard. See
/// testing/system-tests/README.md.
@NullMarked
package io.relais.testkit;

import org.jspecify.annotations.NullMarked;

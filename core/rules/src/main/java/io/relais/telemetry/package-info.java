/// The most recent errors and undelivered messages of data rules, sinks and connectors.
@NullMarked
package io.relais.telemetry;

import org.jspecify.annotations.NullMarked;

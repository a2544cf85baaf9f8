/// Reads points from topics and payloads.
@NullMarked
package io.relais.telemetry.rule;

import org.jspecify.annotations.NullMarked;

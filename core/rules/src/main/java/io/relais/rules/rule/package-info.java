/// Applies data rules, which extract time series data points from the topics and payloads of MQTT
/// messages.
@NullMarked
package io.relais.rules.rule;

import org.jspecify.annotations.NullMarked;

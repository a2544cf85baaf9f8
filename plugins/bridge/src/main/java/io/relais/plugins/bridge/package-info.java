/// Bridges to other MQTT brokers.
@NullMarked
package io.relais.plugins.bridge;

import org.jspecify.annotations.NullMarked;

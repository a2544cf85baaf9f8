/// Prepares connections for MQTT: limits, PROXY protocol, TLS and WebSocket. This package does not
/// depend on MQTT.
@NullMarked
package io.relais.broker.listener;

import org.jspecify.annotations.NullMarked;

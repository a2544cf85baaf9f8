/// Prepares connections for MQTT: limits, PROXY protocol, TLS and WebSocket. MQTT packets are
/// handled in `connection`.
@NullMarked
package io.relais.broker.listener;

import org.jspecify.annotations.NullMarked;

/// The MQTT protocol: packets, their encoding and decoding, topics and topic filters. See
/// ARCHITECTURE.md for an overview.
@NullMarked
package io.relais.protocol;

import org.jspecify.annotations.NullMarked;

/// Keeps a type name that release ee8dce79 made public. The Kafka plugin itself is in
/// `io.relais.plugins.kafka`.
@NullMarked
package io.relais.connectors.kafka;

import org.jspecify.annotations.NullMarked;

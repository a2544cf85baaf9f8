/// Turns MQTT messages into the records of Kafka, RabbitMQ and Redis, and back.
@NullMarked
package io.relais.connectors.message;

import org.jspecify.annotations.NullMarked;

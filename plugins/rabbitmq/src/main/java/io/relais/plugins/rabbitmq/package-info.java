/// RabbitMQ as a sink, a source, or the keeper of a cluster's log.
@NullMarked
package io.relais.plugins.rabbitmq;

import org.jspecify.annotations.NullMarked;

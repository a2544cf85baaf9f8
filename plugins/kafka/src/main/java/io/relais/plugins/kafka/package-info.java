/// Kafka as a sink, a source, or the keeper of a cluster's log.
@NullMarked
package io.relais.plugins.kafka;

import org.jspecify.annotations.NullMarked;

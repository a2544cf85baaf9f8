/// Kafka as a sink, as a source, or as the storage for a cluster's log.
@NullMarked
package io.relais.plugins.kafka;

import org.jspecify.annotations.NullMarked;

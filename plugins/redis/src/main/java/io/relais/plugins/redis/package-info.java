/// Provides Redis as a sink, a source, a user directory, or the storage for a cluster's log.
@NullMarked
package io.relais.plugins.redis;

import org.jspecify.annotations.NullMarked;

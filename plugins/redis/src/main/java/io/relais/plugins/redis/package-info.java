/// Redis as a sink, a source, a directory of users, or the keeper of a cluster's log.
@NullMarked
package io.relais.plugins.redis;

import org.jspecify.annotations.NullMarked;

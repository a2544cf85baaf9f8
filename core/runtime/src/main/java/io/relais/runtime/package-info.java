/// Clocks, and the utilities that depend on time: workers, retries, rate limits and requests to
/// other servers.
@NullMarked
package io.relais.runtime;

import org.jspecify.annotations.NullMarked;

/// Time, and what depends on it: workers, retries, rates and requests to other servers.
@NullMarked
package io.relais.runtime;

import org.jspecify.annotations.NullMarked;

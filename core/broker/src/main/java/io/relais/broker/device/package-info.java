/// Information that the broker remembers about client IDs, even after their connections and
/// sessions have ended.
@NullMarked
package io.relais.broker.device;

import org.jspecify.annotations.NullMarked;

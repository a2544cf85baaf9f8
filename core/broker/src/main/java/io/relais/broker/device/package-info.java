/// What the broker remembers about client IDs, also after their connections and sessions end.
@NullMarked
package io.relais.broker.device;

import org.jspecify.annotations.NullMarked;

/// The delivery logic for all data that the node sends to other servers: what to send, when to
/// retry, and what to drop.
@NullMarked
package io.relais.runtime.delivery;

import org.jspecify.annotations.NullMarked;

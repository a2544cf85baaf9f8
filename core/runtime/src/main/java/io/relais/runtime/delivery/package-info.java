/// The rules for whatever leaves the node: what to send, when to retry, and what to drop.
@NullMarked
package io.relais.runtime.delivery;

import org.jspecify.annotations.NullMarked;

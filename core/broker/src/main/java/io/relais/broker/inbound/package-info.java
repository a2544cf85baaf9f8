/// Receives a PUBLISH: checks and authorizes it, passes it to routing and to the store, and
/// acknowledges it. Start with `Inbound`.
///
/// This package is internal. It may use `events`, `forwarding`, `routing`, `client` and `loop`.
@NullMarked
package io.relais.broker.inbound;

import org.jspecify.annotations.NullMarked;

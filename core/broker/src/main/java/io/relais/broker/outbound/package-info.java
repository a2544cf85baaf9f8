/// Sends messages to subscribers: live, queued, retained and replayed messages, with flow control
/// and acknowledgements. Start with `Outbound`.
///
/// This package is internal. It may use `forwarding`, `routing`, `client` and `loop`.
@NullMarked
package io.relais.broker.outbound;

import org.jspecify.annotations.NullMarked;

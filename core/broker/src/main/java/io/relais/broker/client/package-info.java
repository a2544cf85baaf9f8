/// What the message path knows about a client: the status of its session, and the operations of its
/// connection.
///
/// This package is internal. It may use `loop`.
@NullMarked
package io.relais.broker.client;

import org.jspecify.annotations.NullMarked;

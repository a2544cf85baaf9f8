/// What the code that receives and sends messages knows about a client: the status of its session,
/// and the operations of its connection.
///
/// This package is internal. It may use the `loop` package.
@NullMarked
package io.relais.broker.client;

import org.jspecify.annotations.NullMarked;

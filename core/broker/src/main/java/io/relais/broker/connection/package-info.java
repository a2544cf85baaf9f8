/// A client's connection: reading packets, CONNECT and authentication, claiming the session,
/// keep-alive and closing. Start with `Connection`.
///
/// This package is internal. It may use `session` and the layers below it.
@NullMarked
package io.relais.broker.connection;

import org.jspecify.annotations.NullMarked;

/// What the broker publishes and logs about itself: `$SYS`, `$events` and the connection log.
///
/// This package is internal. It may use `routing` and `loop`.
@NullMarked
package io.relais.broker.events;

import org.jspecify.annotations.NullMarked;

/// The event loop with its timers, memory budgets and buffers, and the output buffer of each
/// connection.
///
/// This package is internal. It uses none of the other layers of the broker.
@NullMarked
package io.relais.broker.loop;

import org.jspecify.annotations.NullMarked;

/// Tracing for operators: the packets of clients ([io.relais.broker.trace.Timeline]) and what
/// happened to messages ([io.relais.broker.trace.MessageTrace]).
@NullMarked
package io.relais.broker.trace;

import org.jspecify.annotations.NullMarked;

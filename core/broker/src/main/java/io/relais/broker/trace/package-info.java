/// What operators learn of what happened: packets of clients ([io.relais.broker.trace.Timeline])
/// and what became of messages ([io.relais.broker.trace.MessageTrace]).
@NullMarked
package io.relais.broker.trace;

import org.jspecify.annotations.NullMarked;

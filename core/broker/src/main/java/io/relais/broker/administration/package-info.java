/// The operations for operators, which run on the event loops and on the store. Start with
/// [Administration].
@NullMarked
package io.relais.broker.administration;

import org.jspecify.annotations.NullMarked;

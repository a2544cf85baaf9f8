/// The limits that every message must pass, however it enters the broker. Start with
/// [io.relais.broker.limit.MessageLimits].
@NullMarked
package io.relais.broker.limit;

import org.jspecify.annotations.NullMarked;

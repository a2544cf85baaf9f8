/// Limits how fast clients may connect, publish and subscribe. Start with
/// [io.relais.broker.rate.Rates].
@NullMarked
package io.relais.broker.rate;

import org.jspecify.annotations.NullMarked;

/// Rewrites topics before any other part of the broker sees them. Start with
/// [io.relais.broker.rewrite.Rewrites].
@NullMarked
package io.relais.broker.rewrite;

import org.jspecify.annotations.NullMarked;

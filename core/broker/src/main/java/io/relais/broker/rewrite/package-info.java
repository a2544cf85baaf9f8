/// Replaces topics by other topics before anything else looks at them:
/// [io.relais.broker.rewrite.Rewrites].
@NullMarked
package io.relais.broker.rewrite;

import org.jspecify.annotations.NullMarked;

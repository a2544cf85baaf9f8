/// How sinks, bridges and webhooks set messages aside, and retry them. Start with `SetAsideStore`.
@NullMarked
package io.relais.connectors.aside;

import org.jspecify.annotations.NullMarked;

/// Sends events to HTTP services.
@NullMarked
package io.relais.features.webhooks;

import org.jspecify.annotations.NullMarked;

/// How sinks and webhooks send HTTP requests.
@NullMarked
package io.relais.connectors.http;

import org.jspecify.annotations.NullMarked;

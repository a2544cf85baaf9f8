/// The HTTP server that serves the API and the dashboard.
@NullMarked
package io.relais.rest.http;

import org.jspecify.annotations.NullMarked;

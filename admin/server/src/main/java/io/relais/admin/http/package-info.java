/// The HTTP server below the API and the dashboard.
@NullMarked
package io.relais.admin.http;

import org.jspecify.annotations.NullMarked;

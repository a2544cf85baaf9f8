/// Fetches topic permissions from a web service or a database.
@NullMarked
package io.relais.connectors.permissions;

import org.jspecify.annotations.NullMarked;

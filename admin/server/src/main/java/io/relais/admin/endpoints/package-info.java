/// The endpoints of the REST API, grouped by subject.
@NullMarked
package io.relais.admin.endpoints;

import org.jspecify.annotations.NullMarked;

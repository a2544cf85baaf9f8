/// The calls of the API, by subject.
@NullMarked
package io.relais.admin.endpoints;

import org.jspecify.annotations.NullMarked;

/// The calls of the API, by subject.
@NullMarked
package io.relais.admin.calls;

import org.jspecify.annotations.NullMarked;

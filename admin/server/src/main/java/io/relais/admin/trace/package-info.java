/// Traces of clients, in files and across nodes.
@NullMarked
package io.relais.admin.trace;

import org.jspecify.annotations.NullMarked;

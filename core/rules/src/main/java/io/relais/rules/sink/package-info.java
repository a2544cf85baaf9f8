/// The objects that Relais passes to sinks.
@NullMarked
package io.relais.rules.sink;

import org.jspecify.annotations.NullMarked;

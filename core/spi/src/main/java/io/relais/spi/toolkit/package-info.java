/// The parts that the built-in sinks are made of, for any plugin. See docs/plugins.md. This package
/// is published, like [io.relais.spi].
@NullMarked
package io.relais.spi.toolkit;

import org.jspecify.annotations.NullMarked;

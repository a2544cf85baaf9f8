/// What a plugin implements, and what it gets. Begin with [io.relais.spi.Plugin], and see
/// docs/plugins.md. This package is published: code that compiles against it keeps working in every
/// later release.
@NullMarked
package io.relais.spi;

import org.jspecify.annotations.NullMarked;

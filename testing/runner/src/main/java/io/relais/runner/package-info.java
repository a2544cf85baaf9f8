/// The incremental build behind `./relais test CLASS`. See
/// docs/decisions/0059-a-fast-default-and-named-suites.md.
@NullMarked
package io.relais.runner;

import org.jspecify.annotations.NullMarked;

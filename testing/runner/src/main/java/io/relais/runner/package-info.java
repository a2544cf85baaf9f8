/// `./relais test CLASS`. See docs/decisions/0059-three-ways-to-run-tests.md.
@NullMarked
package io.relais.runner;

import org.jspecify.annotations.NullMarked;

/// What the types of earlier releases share. See docs/decisions/0060-promised-java-types.md.
@NullMarked
package io.relais.broker.released;

import org.jspecify.annotations.NullMarked;

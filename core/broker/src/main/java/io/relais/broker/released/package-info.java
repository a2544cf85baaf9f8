/// Code shared by the types that are kept for compatibility with earlier releases. See
/// docs/decisions/0060-promised-java-types.md.
@NullMarked
package io.relais.broker.released;

import org.jspecify.annotations.NullMarked;

/// Finds plugins, and keeps the node safe from the code of other people's.
@NullMarked
package io.relais.node.extension;

import org.jspecify.annotations.NullMarked;

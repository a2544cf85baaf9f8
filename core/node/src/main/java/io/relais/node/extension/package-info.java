/// Finds plugins, and protects the node from the code of third-party plugins.
@NullMarked
package io.relais.node.extension;

import org.jspecify.annotations.NullMarked;

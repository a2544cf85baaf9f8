/// What features get from a node, and what they can offer to it.
@NullMarked
package io.relais.node.feature;

import org.jspecify.annotations.NullMarked;

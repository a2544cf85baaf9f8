/// A running node: the one place that creates its parts and connects them.
@NullMarked
package io.relais.node;

import org.jspecify.annotations.NullMarked;

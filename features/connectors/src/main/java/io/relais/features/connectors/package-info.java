/// Bridges and sources as a feature of a node.
@NullMarked
package io.relais.features.connectors;

import org.jspecify.annotations.NullMarked;

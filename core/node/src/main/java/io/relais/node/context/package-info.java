/// Gives features access to the parts of their node. Start with `FeatureContext`.
///
/// This package is internal.
@NullMarked
package io.relais.node.context;

import org.jspecify.annotations.NullMarked;

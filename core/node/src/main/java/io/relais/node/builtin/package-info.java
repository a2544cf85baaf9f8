/// The features that are part of the core rather than of a plugin, so that every node has them.
///
/// This package is internal.
@NullMarked
package io.relais.node.builtin;

import org.jspecify.annotations.NullMarked;

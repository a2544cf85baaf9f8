/// The features that are part of the kernel, so that every node has them.
///
/// This package is internal.
@NullMarked
package io.relais.node.builtin;

import org.jspecify.annotations.NullMarked;

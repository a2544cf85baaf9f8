/// The types with which features offer alarms, metrics and other services to their node, and the
/// registry of the running features. Start with `Feature`.
///
/// This package is internal.
@NullMarked
package io.relais.node.feature;

import org.jspecify.annotations.NullMarked;

/// Translates the configuration into the settings of the broker and the store. Start with
/// `Settings`.
///
/// This package is internal.
@NullMarked
package io.relais.node.settings;

import org.jspecify.annotations.NullMarked;

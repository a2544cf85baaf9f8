/// Opens the configured authentication sources, and replaces them when the configuration changes.
/// Start with `AuthenticationSources`.
///
/// This package is internal.
@NullMarked
package io.relais.node.authentication;

import org.jspecify.annotations.NullMarked;

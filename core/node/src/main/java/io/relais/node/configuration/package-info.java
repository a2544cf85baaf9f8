/// Changes the configuration of a running node, from its file or through the REST API. Start with
/// `LiveConfiguration`.
///
/// This package is internal.
@NullMarked
package io.relais.node.configuration;

import org.jspecify.annotations.NullMarked;

/// Reads the configuration from its file, the environment, the command line and the store, and
/// describes its settings. Start with [ConfigurationLoader].
@NullMarked
package io.relais.node.loader;

import org.jspecify.annotations.NullMarked;

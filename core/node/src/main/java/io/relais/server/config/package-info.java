/// The configuration: the records that define the settings, the loading of values from their
/// sources, and validation.
@NullMarked
package io.relais.server.config;

import org.jspecify.annotations.NullMarked;

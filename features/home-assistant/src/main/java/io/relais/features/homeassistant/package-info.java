/// The node's support for running as a Home Assistant app.
@NullMarked
package io.relais.features.homeassistant;

import org.jspecify.annotations.NullMarked;

/// Opens and closes the MQTT listeners as the configuration changes. Start with `Listeners`.
///
/// This package is internal.
@NullMarked
package io.relais.node.listener;

import org.jspecify.annotations.NullMarked;

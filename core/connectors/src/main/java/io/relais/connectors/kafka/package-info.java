/// A name that release ee8dce79 handed out. The plugin is `io.relais.plugins.kafka`.
@NullMarked
package io.relais.connectors.kafka;

import org.jspecify.annotations.NullMarked;

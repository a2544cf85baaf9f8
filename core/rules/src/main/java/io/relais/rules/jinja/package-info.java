/// Evaluates the subset of Jinja that Home Assistant's MQTT discovery messages use. Start with
/// [Template].
@NullMarked
package io.relais.rules.jinja;

import org.jspecify.annotations.NullMarked;

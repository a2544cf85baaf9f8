/// Discovers devices and their names from the discovery messages of Home Assistant, Tasmota and
/// Homie.
@NullMarked
package io.relais.features.discovery;

import org.jspecify.annotations.NullMarked;

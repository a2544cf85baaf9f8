/// Devices by name, from the discovery messages of Home Assistant, Tasmota and Homie.
@NullMarked
package io.relais.admin.discovery;

import org.jspecify.annotations.NullMarked;

/// Alarms, and the channels that tell people about them.
@NullMarked
package io.relais.features.alarms;

import org.jspecify.annotations.NullMarked;

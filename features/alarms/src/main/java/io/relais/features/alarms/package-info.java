/// Alarms, and the channels that notify people of them.
@NullMarked
package io.relais.features.alarms;

import org.jspecify.annotations.NullMarked;

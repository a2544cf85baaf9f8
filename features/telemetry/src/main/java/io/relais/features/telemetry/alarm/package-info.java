/// Alarms on the values of data rules, and the kinds of alarm that telemetry raises. Start with
/// `ValueAlarms`.
@NullMarked
package io.relais.features.telemetry.alarm;

import org.jspecify.annotations.NullMarked;

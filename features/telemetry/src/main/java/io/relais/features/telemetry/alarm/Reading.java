package io.relais.features.telemetry.alarm;

import io.relais.spi.Point;

/// One value of a series.
///
/// @param hasOwnTime whether the payload has supplied `timeNanos`. Otherwise, it is the arrival
///   time by the system clock, which can be set forward or back
/// @param arrivalMillis when the reading arrived, by the system clock
/// @param seenMillis the same moment by the store's clock
record Reading(
    Point.Field field, long timeNanos, boolean hasOwnTime, long arrivalMillis, long seenMillis) {}

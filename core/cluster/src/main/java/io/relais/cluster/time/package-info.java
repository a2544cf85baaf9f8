/// Converts between the store's clock ("log time"), which never runs backwards, and the system
/// clock. Start with `CalendarTime`.
///
/// This package is internal.
@NullMarked
package io.relais.cluster.time;

import org.jspecify.annotations.NullMarked;

/// Metrics and alarms.
@NullMarked
package io.relais.admin.monitor;

import org.jspecify.annotations.NullMarked;

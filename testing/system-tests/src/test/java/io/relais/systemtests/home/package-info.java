/// Tests of device discovery, boards (dashboard pages that show device values), and alarm
/// notifications.
@NullMarked
package io.relais.systemtests.home;

import org.jspecify.annotations.NullMarked;

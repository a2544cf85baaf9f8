/// Devices by name, boards, and alarms on their way to people.
@NullMarked
package io.relais.systemtests.home;

import org.jspecify.annotations.NullMarked;

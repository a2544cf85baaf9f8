/// Tests of device discovery, boards, and alarm notifications.
@NullMarked
package io.relais.systemtests.home;

import org.jspecify.annotations.NullMarked;

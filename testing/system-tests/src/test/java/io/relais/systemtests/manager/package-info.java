/// Tests of `relais manager` with real processes and booted hosts.
@NullMarked
package io.relais.systemtests.manager;

import org.jspecify.annotations.NullMarked;

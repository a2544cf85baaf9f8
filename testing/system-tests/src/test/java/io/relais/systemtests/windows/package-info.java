/// Tests of an embedded broker on a simulated Windows file system.
@NullMarked
package io.relais.systemtests.windows;

import org.jspecify.annotations.NullMarked;

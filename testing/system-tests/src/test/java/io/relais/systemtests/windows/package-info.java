/// An embedded broker on an imitation of the Windows file system.
@NullMarked
package io.relais.systemtests.windows;

import org.jspecify.annotations.NullMarked;

/// What earlier releases stored and offered, which must keep working.
@NullMarked
package io.relais.systemtests.releases;

import org.jspecify.annotations.NullMarked;

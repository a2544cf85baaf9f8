/// Tests that the data stored and the interfaces offered by earlier releases keep working.
@NullMarked
package io.relais.systemtests.releases;

import org.jspecify.annotations.NullMarked;

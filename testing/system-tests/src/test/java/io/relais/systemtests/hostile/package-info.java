/// Tests that misbehaving peers do not affect other clients.
@NullMarked
package io.relais.systemtests.hostile;

import org.jspecify.annotations.NullMarked;

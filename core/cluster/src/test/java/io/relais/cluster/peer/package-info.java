@NullMarked
package io.relais.cluster.peer;

import org.jspecify.annotations.NullMarked;

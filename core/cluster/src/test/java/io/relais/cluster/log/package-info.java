@NullMarked
package io.relais.cluster.log;

import org.jspecify.annotations.NullMarked;

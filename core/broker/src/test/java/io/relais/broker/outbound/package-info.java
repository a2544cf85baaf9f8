@NullMarked
package io.relais.broker.outbound;

import org.jspecify.annotations.NullMarked;

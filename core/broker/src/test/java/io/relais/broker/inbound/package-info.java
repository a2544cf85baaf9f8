@NullMarked
package io.relais.broker.inbound;

import org.jspecify.annotations.NullMarked;

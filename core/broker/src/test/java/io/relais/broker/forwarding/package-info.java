@NullMarked
package io.relais.broker.forwarding;

import org.jspecify.annotations.NullMarked;

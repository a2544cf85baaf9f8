@NullMarked
package io.relais.broker.rate;

import org.jspecify.annotations.NullMarked;

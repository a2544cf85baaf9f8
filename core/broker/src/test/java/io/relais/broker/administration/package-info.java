@NullMarked
package io.relais.broker.administration;

import org.jspecify.annotations.NullMarked;

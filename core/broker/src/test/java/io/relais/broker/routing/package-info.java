@NullMarked
package io.relais.broker.routing;

import org.jspecify.annotations.NullMarked;

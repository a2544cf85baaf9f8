@NullMarked
package io.relais.broker.count;

import org.jspecify.annotations.NullMarked;

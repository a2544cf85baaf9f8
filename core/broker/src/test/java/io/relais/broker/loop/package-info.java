@NullMarked
package io.relais.broker.loop;

import org.jspecify.annotations.NullMarked;

@NullMarked
package io.relais.broker.rewrite;

import org.jspecify.annotations.NullMarked;

@NullMarked
package io.relais.broker.client;

import org.jspecify.annotations.NullMarked;

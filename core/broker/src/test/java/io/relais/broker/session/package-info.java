@NullMarked
package io.relais.broker.session;

import org.jspecify.annotations.NullMarked;

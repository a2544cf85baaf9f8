@NullMarked
package io.relais.rest.http;

import org.jspecify.annotations.NullMarked;

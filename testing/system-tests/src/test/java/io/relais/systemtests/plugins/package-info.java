@NullMarked
package io.relais.systemtests.plugins;

import org.jspecify.annotations.NullMarked;

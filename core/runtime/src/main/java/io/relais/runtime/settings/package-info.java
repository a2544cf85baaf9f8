/// The annotations that the settings records of all modules use.
@NullMarked
package io.relais.runtime.settings;

import org.jspecify.annotations.NullMarked;

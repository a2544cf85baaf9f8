/// The broker's support for Sparkplug.
@NullMarked
package io.relais.features.sparkplug;

import org.jspecify.annotations.NullMarked;

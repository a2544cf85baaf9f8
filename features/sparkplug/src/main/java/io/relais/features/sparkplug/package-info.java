/// What the broker does for Sparkplug.
@NullMarked
package io.relais.features.sparkplug;

import org.jspecify.annotations.NullMarked;

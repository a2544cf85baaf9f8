/// The wire format of Protobuf, and Sparkplug B, which builds on it.
@NullMarked
package io.relais.formats.protobuf;

import org.jspecify.annotations.NullMarked;

/// `Broker` wires the layers in the subpackages, which ARCHITECTURE.md lists. This package also
/// contains the types that earlier releases have promised to keep compatible: the settings, and
/// `Administration` with its parts.
@NullMarked
package io.relais.broker;

import org.jspecify.annotations.NullMarked;

/// `Broker` wires the layers in the packages below, which ARCHITECTURE.md lists. This package also
/// keeps the types that releases have promised: settings, and `Administration` with its parts.
@NullMarked
package io.relais.broker;

import org.jspecify.annotations.NullMarked;

/// `Broker` connects the layers in the subpackages, which ARCHITECTURE.md lists. This package also
/// contains the types that must stay compatible with earlier releases: the settings, and
/// `Administration` with its parts.
@NullMarked
package io.relais.broker;

import org.jspecify.annotations.NullMarked;

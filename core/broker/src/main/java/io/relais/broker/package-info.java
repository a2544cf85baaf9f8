/// `Broker` connects the layers in the subpackages, which ARCHITECTURE.md lists.
@NullMarked
package io.relais.broker;

import org.jspecify.annotations.NullMarked;

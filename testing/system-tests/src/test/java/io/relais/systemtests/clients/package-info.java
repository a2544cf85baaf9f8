/// Real client libraries against Relais, with mosquitto for comparison. Each [Library] has one
/// [Driver], and tests use it through a [RealClient].
@NullMarked
package io.relais.systemtests.clients;

import org.jspecify.annotations.NullMarked;

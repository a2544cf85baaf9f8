/// Tests with the files, certificates and clients that users bring when they migrate from
/// mosquitto.
@NullMarked
package io.relais.systemtests.mosquitto;

import org.jspecify.annotations.NullMarked;

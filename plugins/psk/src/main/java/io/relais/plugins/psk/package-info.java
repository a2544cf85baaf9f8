/// TLS with pre-shared keys for listeners. Start reading at
/// [io.relais.plugins.psk.BouncyCastlePsk].
@NullMarked
package io.relais.plugins.psk;

import org.jspecify.annotations.NullMarked;

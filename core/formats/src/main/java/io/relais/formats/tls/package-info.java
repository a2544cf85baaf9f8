/// Certificates, keys and trust, for every connection with TLS.
@NullMarked
package io.relais.formats.tls;

import org.jspecify.annotations.NullMarked;

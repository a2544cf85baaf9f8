/// Certificates, keys and trust managers for all TLS connections.
@NullMarked
package io.relais.formats.tls;

import org.jspecify.annotations.NullMarked;

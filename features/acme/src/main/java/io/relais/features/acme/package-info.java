/// Obtains and renews a certificate through ACME. The nodes of a cluster share one certificate.
@NullMarked
package io.relais.features.acme;

import org.jspecify.annotations.NullMarked;

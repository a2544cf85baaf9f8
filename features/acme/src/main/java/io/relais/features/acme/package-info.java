/// Gets and renews a certificate by ACME, once for a cluster.
@NullMarked
package io.relais.features.acme;

import org.jspecify.annotations.NullMarked;

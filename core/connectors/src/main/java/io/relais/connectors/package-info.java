/// Code that all connections to other servers share.
@NullMarked
package io.relais.connectors;

import org.jspecify.annotations.NullMarked;

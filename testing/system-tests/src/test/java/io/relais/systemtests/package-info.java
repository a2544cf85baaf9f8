/// Tests that run real clients and servers against the real Relais program. See
/// testing/system-tests/README.md.
@NullMarked
package io.relais.systemtests;

import org.jspecify.annotations.NullMarked;

/// Tests that enforce rules from CONTRIBUTING.md and check the names quoted in the documentation.
@NullMarked
package io.relais.systemtests.architecture;

import org.jspecify.annotations.NullMarked;

/// Tests of authentication and authorization. The tests supply their own authentication sources and
/// access policies.
@NullMarked
package io.relais.systemtests.access;

import org.jspecify.annotations.NullMarked;

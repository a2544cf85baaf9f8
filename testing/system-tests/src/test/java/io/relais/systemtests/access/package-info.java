/// Tests of authentication and authorization, with sources and policies that the tests supply.
@NullMarked
package io.relais.systemtests.access;

import org.jspecify.annotations.NullMarked;

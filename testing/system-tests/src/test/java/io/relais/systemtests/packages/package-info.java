/// Tests of the packages on booted Debian machines and in containers.
@NullMarked
package io.relais.systemtests.packages;

import org.jspecify.annotations.NullMarked;

/// Tests of what a node needs on the internet: certificates, single sign-on and password recovery.
@NullMarked
package io.relais.systemtests.online;

import org.jspecify.annotations.NullMarked;

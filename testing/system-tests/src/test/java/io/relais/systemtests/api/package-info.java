/// Tests of the REST API from the point of view of its clients.
@NullMarked
package io.relais.systemtests.api;

import org.jspecify.annotations.NullMarked;

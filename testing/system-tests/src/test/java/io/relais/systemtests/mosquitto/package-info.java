/// What people bring from mosquitto: its files, their certificates and their clients.
@NullMarked
package io.relais.systemtests.mosquitto;

import org.jspecify.annotations.NullMarked;

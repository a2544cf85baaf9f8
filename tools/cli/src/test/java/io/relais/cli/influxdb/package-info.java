@NullMarked
package io.relais.cli.influxdb;

import org.jspecify.annotations.NullMarked;

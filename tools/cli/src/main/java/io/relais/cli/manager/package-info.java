/// The commands `relais manager` and `relais doctor`.
@NullMarked
package io.relais.cli.manager;

import org.jspecify.annotations.NullMarked;

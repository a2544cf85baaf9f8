/// The screens that `relais manager` opens on a terminal.
@NullMarked
package io.relais.cli.screens;

import org.jspecify.annotations.NullMarked;

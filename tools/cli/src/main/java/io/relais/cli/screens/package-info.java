/// The interactive terminal UI of `relais manager`.
@NullMarked
package io.relais.cli.screens;

import org.jspecify.annotations.NullMarked;

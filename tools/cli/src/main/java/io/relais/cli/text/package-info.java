/// Makes untrusted text safe to print on a terminal.
@NullMarked
package io.relais.cli.text;

import org.jspecify.annotations.NullMarked;

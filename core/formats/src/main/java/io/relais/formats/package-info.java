/// Reads what other programs write: text files and URLs.
@NullMarked
package io.relais.formats;

import org.jspecify.annotations.NullMarked;

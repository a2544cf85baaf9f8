/// Tools for a store that no node has open: check, export and import.
@NullMarked
package io.relais.storage.tools;

import org.jspecify.annotations.NullMarked;

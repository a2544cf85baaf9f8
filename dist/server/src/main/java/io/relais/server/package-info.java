/// A node with all built-in plugins, as the `relais` command runs it. See ARCHITECTURE.md.
@NullMarked
package io.relais.server;

import org.jspecify.annotations.NullMarked;

/// [Configuration], which lists the sections, and the sections that no lower module reads.
@NullMarked
package io.relais.node.config;

import org.jspecify.annotations.NullMarked;

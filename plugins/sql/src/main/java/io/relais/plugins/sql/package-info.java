/// Provides PostgreSQL as a sink, and PostgreSQL, MySQL or MariaDB as a user directory or a
/// permission source.
@NullMarked
package io.relais.plugins.sql;

import org.jspecify.annotations.NullMarked;

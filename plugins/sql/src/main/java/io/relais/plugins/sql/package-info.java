/// Provides PostgreSQL as a sink, and PostgreSQL, MySQL or MariaDB as a user directory.
@NullMarked
package io.relais.plugins.sql;

import org.jspecify.annotations.NullMarked;

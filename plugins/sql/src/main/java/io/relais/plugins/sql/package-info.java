/// PostgreSQL as a sink, and users in PostgreSQL, MySQL or MariaDB.
@NullMarked
package io.relais.plugins.sql;

import org.jspecify.annotations.NullMarked;

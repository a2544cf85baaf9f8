/// Authenticates users that are stored on another server: an SQL database, Redis or LDAP.
@NullMarked
package io.relais.connectors.directory;

import org.jspecify.annotations.NullMarked;

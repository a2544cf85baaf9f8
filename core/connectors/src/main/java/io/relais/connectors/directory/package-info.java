/// Users that another server knows: an SQL database, Redis or LDAP.
@NullMarked
package io.relais.connectors.directory;

import org.jspecify.annotations.NullMarked;

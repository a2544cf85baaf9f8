/// Lets an LDAP server check passwords.
@NullMarked
package io.relais.plugins.ldap;

import org.jspecify.annotations.NullMarked;

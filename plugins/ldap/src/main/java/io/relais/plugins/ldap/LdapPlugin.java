package io.relais.plugins.ldap;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.util.List;

/// Lets an LDAP server check passwords.
public final class LdapPlugin implements Plugin {
  @Override
  public String name() {
    return "ldap";
  }

  @Override
  public List<Extension> extensions() {
    return List.of(new Extension("ldap", "Users in LDAP", LdapSettings.class));
  }
}

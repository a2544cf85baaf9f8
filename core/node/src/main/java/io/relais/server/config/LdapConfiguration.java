package io.relais.server.config;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings that `authentication.ldap` had in release ee8dce79.
public record LdapConfiguration(
    String url,
    boolean startTls,
    @Nullable String userDn,
    @Nullable String baseDn,
    @Nullable String filter,
    @Nullable String username,
    RemoteKeys access,
    Duration timeout) {
  @Override
  public String toString() {
    return "LdapConfiguration[%s]".formatted(url); // without the password
  }
}

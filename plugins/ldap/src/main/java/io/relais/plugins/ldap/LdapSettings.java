package io.relais.plugins.ldap;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import io.relais.connectors.directory.Directory;
import io.relais.spi.Embedded;
import io.relais.spi.Key;
import io.relais.spi.Violations;
import io.relais.spi.toolkit.ConnectionKeys;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The settings of an LDAP user directory.
public record LdapSettings(
    @Key("Address of the server: `ldap://HOST:PORT`, or `ldaps://` for TLS.") String url,
    @Key(value = "Turns on TLS after connecting to an `ldap://` address.", defaultValue = "false")
        boolean startTls,
    @Key(
            "DN of a user, like `uid=${username},ou=devices,dc=example,dc=com`, or `${username}@example.com` for Active Directory. Use it instead of `base-dn` if you have no service account.")
        @Nullable String userDn,
    @Key("Base DN under which the service account searches for users.") @Nullable String baseDn,
    @Key("User search filter. Defaults to `(uid=${username})`.") @Nullable String filter,
    @Key(
            "Base DN under which Relais searches for a user's groups. If omitted, users have no groups.")
        @Nullable String groupBaseDn,
    @Key(
            "Group search filter, containing `${dn}` or `${username}`. The default matches groups that"
                + " list the user in `member`, `uniqueMember` or `memberUid`.")
        @Nullable String groupFilter,
    @Key("DN of the service account.") @Nullable String username,
    @Embedded ConnectionKeys access,
    @Key(value = ConnectionKeys.TIMEOUT, defaultValue = "5s") Duration timeout)
    implements Directory.Settings {
  private static final String DEFAULT_FILTER = "(uid=${username})";

  public LdapSettings {
    Violations violations = new Violations();
    access.check(violations, text -> effectiveUrl(text, startTls));
    if (groupBaseDn != null) {
      violations.require(
          LdapUsers.Search.isDn(groupBaseDn),
          "group-base-dn",
          "must look like ou=groups,dc=example,dc=com");
      violations.parses("group-filter", groups(groupBaseDn, groupFilter)::check);
    } else {
      violations.require(groupFilter == null, "group-base-dn", "is missing; group-filter needs it");
    }
    if (userDn != null) {
      violations.parses("user-dn", () -> withoutAccount(userDn, baseDn));
      violations.require(
          (baseDn == null || userDn.startsWith(LdapUsers.Principal.PREFIX))
              && filter == null
              && username == null
              && !access.hasPassword(),
          "user-dn",
          "is set together with search settings; remove it, or remove base-dn, filter, username and password");
    } else if (baseDn != null) {
      violations.require(
          LdapUsers.Search.isDn(baseDn), "base-dn", "must look like ou=devices,dc=example,dc=com");
      violations.parses(
          "filter",
          () -> LdapUsers.Search.parse(baseDn, requireNonNullElse(filter, DEFAULT_FILTER)));
      violations.require(
          username != null && access.hasPassword(),
          "base-dn",
          "needs a service account; set username, and password or password-file");
    } else {
      violations.add("base-dn", "is missing; set it or user-dn");
    }
    violations.throwIfAny();
  }

  private static LdapUsers withoutAccount(String userDn, @Nullable String baseDn) {
    return userDn.startsWith(LdapUsers.Principal.PREFIX)
        ? LdapUsers.Principal.parse(userDn, baseDn)
        : LdapUsers.Direct.parse(userDn);
  }

  private static LdapGroups groups(String baseDn, @Nullable String filter) {
    return new LdapGroups(baseDn, requireNonNullElse(filter, LdapGroups.DEFAULT_FILTER));
  }

  /// Parses the URL, and marks it as TLS if StartTLS is on, because StartTLS protects the
  /// connection as well as `ldaps` does.
  private static ServerUrl effectiveUrl(String text, boolean startTls) {
    ServerUrl url = LdapDirectory.url(text);
    if (startTls && url.isTls()) {
      throw new IllegalArgumentException("already uses TLS; use ldap://, or remove start-tls");
    }
    return new ServerUrl(url.scheme(), startTls || url.isTls(), url.addresses(), url.path());
  }

  @Override
  public int rank() {
    return 3;
  }

  @Override
  public Directory directory() {
    LdapUsers users =
        userDn != null
            ? withoutAccount(userDn, baseDn)
            : LdapUsers.Search.parse(
                requireNonNull(baseDn), requireNonNullElse(filter, DEFAULT_FILTER));
    var remote = Remote.of(access, LdapDirectory::url);
    return new LdapDirectory(
        remote,
        startTls,
        users,
        groupBaseDn == null ? null : groups(groupBaseDn, groupFilter),
        new ServiceAccount(remote));
  }

  @Override
  public String toString() {
    return "LdapSettings[%s]".formatted(url);
  }
}

package io.relais.plugins.ldap;

import com.unboundid.ldap.sdk.Entry;
import com.unboundid.ldap.sdk.LDAPConnection;
import com.unboundid.ldap.sdk.LDAPConnectionOptions;
import com.unboundid.ldap.sdk.LDAPException;
import com.unboundid.ldap.sdk.ResultCode;
import com.unboundid.ldap.sdk.SearchRequest;
import com.unboundid.ldap.sdk.SearchResultEntry;
import com.unboundid.ldap.sdk.SearchScope;
import com.unboundid.ldap.sdk.extensions.StartTLSExtendedRequest;
import io.relais.connectors.Remote;
import io.relais.connectors.ServerUrl;
import io.relais.connectors.directory.Directory;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import javax.net.SocketFactory;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// A user directory in LDAP. The server checks a password when Relais binds as the user.
///
/// @param remote the server. Its user name and password are those of the service account for
///   searches
public record LdapDirectory(
    Remote remote,
    boolean usesStartTls,
    LdapUsers users,
    @Nullable LdapGroups groups,
    ServiceAccount account)
    implements Directory {
  private static final int MESSAGE_BYTES_MAX = 1 << 20;
  private static final Finding AMBIGUOUS =
      new Finding.Wrong("the filter matches more than one entry");

  /// The bind results that mean that the user was refused, as opposed to a server problem. Some
  /// servers report a locked account as `CONSTRAINT_VIOLATION` or `UNWILLING_TO_PERFORM`.
  private static final Set<ResultCode> REFUSALS =
      Set.of(
          ResultCode.INVALID_CREDENTIALS,
          ResultCode.NO_SUCH_OBJECT,
          ResultCode.INVALID_DN_SYNTAX,
          ResultCode.INAPPROPRIATE_AUTHENTICATION,
          ResultCode.CONSTRAINT_VIOLATION,
          ResultCode.UNWILLING_TO_PERFORM);

  /// Parses an `ldap://` or `ldaps://` URL with [ServerUrl#parse], and rejects a URL that has a
  /// path.
  public static ServerUrl url(String text) {
    ServerUrl url = ServerUrl.parse(text, "ldap", 389, 636);
    if (!url.path().isEmpty()) {
      throw new IllegalArgumentException("has a path; set base-dn or user-dn instead");
    }
    return url;
  }

  @Override
  public String name() {
    return "ldap";
  }

  @Override
  public Link connect(Remote remote) throws IOException {
    var options = new LDAPConnectionOptions();
    options.setUseSynchronousMode(true); // avoids a thread per connection
    options.setFollowReferrals(false); // a password goes only to the configured servers
    options.setBindWithDNRequiresPassword(true);
    options.setConnectTimeoutMillis(remote.timeoutMillis());
    options.setResponseTimeoutMillis(remote.timeoutMillis());
    options.setMaxMessageSize(MESSAGE_BYTES_MAX);
    SocketFactory sockets = remote.url().isTls() ? tls() : SocketFactory.getDefault();
    SSLSocketFactory upgrade = usesStartTls ? tls() : null;
    LDAPException last = null;
    for (ServerUrl.Address address : remote.url().addresses()) {
      var connection = new LDAPConnection(sockets, options);
      try {
        connection.connect(address.host(), address.port());
        if (upgrade != null) {
          ResultCode result =
              connection
                  .processExtendedOperation(new StartTLSExtendedRequest(upgrade))
                  .getResultCode();
          if (!result.equals(ResultCode.SUCCESS)) {
            throw new LDAPException(result, "the server refuses StartTLS");
          }
        }
        return new LdapLink(connection);
      } catch (LDAPException e) {
        connection.close();
        last = e;
      }
    }
    throw new IOException(last);
  }

  private SSLSocketFactory tls() throws IOException {
    return new LdapTls(remote.tls().context().getSocketFactory(), remote.timeoutMillis());
  }

  private final class LdapLink implements Link {
    private final LDAPConnection connection;

    LdapLink(LDAPConnection connection) {
      this.connection = connection;
    }

    @Override
    public Finding ask(String username, String clientId, String password) throws IOException {
      try {
        return switch (users) {
          case LdapUsers.Direct direct -> bindThenRead(direct.dn(username), username, password);
          case LdapUsers.Principal principal -> bindThenSearch(principal, username, password);
          case LdapUsers.Search search -> searchThenBind(search, username, password);
        };
      } catch (LDAPException e) {
        throw new IOException(e);
      }
    }

    /// Binds as the user, and then reads the user's entry. A failed bind does not reveal whether
    /// the user is unknown or the password is wrong.
    private Finding bindThenRead(String dn, String username, String password)
        throws LDAPException, IOException {
      if (!bind(dn, password)) {
        return new Finding.Wrong("unknown user or wrong password");
      }
      Entry userEntry = connection.getEntry(dn, attributes());
      if (userEntry == null || userEntry.getAttributes().isEmpty()) {
        throw new IOException(
            "users must be allowed to read %s in their own entry".formatted(users.attributes()));
      }
      return hasName(userEntry, username)
          ? authenticated(userEntry, username)
          : Finding.OTHER_SPELLING;
    }

    private Finding bindThenSearch(LdapUsers.Principal principal, String username, String password)
        throws LDAPException, IOException {
      if (!username.matches("[^@\\\\]+") || !bind(principal.name(username), password)) {
        return new Finding.Wrong("unknown user or wrong password");
      }
      List<SearchResultEntry> found =
          connection
              .search(principal.baseDn(), SearchScope.SUB, principal.filter(username), attributes())
              .getSearchEntries();
      if (found.size() != 1) {
        return found.isEmpty()
            ? new Finding.Wrong("the user has no entry below " + principal.baseDn())
            : AMBIGUOUS;
      }
      Entry userEntry = found.getFirst();
      return hasName(userEntry, username) || hasName(userEntry, principal.name(username))
          ? authenticated(userEntry, username)
          : Finding.OTHER_SPELLING;
    }

    private Finding authenticated(Entry user, String username) throws LDAPException, IOException {
      if (groups == null) {
        return new Finding.Right();
      }
      if (users instanceof LdapUsers.Search) {
        account.bind(this::bind);
      }
      return new Finding.Right(groups.of(user.getDN(), username, connection));
    }

    private Finding searchThenBind(LdapUsers.Search search, String username, String password)
        throws LDAPException, IOException {
      account.bind(this::bind);
      var request =
          new SearchRequest(
              search.baseDn(), SearchScope.SUB, search.filter(username), attributes());
      request.setSizeLimit(2);
      request.setTimeLimitSeconds(Math.ceilDiv(remote.timeoutMillis(), 1_000));
      List<SearchResultEntry> found;
      try {
        found = connection.search(request).getSearchEntries();
      } catch (LDAPException e) {
        if (e.getResultCode().equals(ResultCode.SIZE_LIMIT_EXCEEDED)) {
          return AMBIGUOUS;
        }
        throw new IOException(
            "the search below %s failed: %s"
                .formatted(search.baseDn(), e.getResultCode().getName()));
      }
      if (found.size() > 1) {
        return AMBIGUOUS;
      }
      if (found.isEmpty() || !hasName(found.getFirst(), username)) {
        // Do a dummy bind, so that this takes as many round trips as for a known user. The client's
        // password is not sent.
        var unused = bind("cn=" + PROBE + "," + search.baseDn(), password.isEmpty() ? "" : PROBE);
        return found.isEmpty() ? new Finding.Unknown() : Finding.OTHER_SPELLING;
      }
      return bind(found.getFirst().getDN(), password)
          ? authenticated(found.getFirst(), username)
          : new Finding.Wrong("wrong password");
    }

    private boolean bind(String dn, String password) throws LDAPException {
      if (dn.isEmpty() || password.isEmpty()) {
        return false; // this would be an anonymous bind, which succeeds [RFC 4513, section 5.1]
      }
      try {
        return connection.bind(dn, password).getResultCode().equals(ResultCode.SUCCESS);
      } catch (LDAPException e) {
        if (REFUSALS.contains(e.getResultCode())) {
          return false;
        }
        throw e;
      }
    }

    private String[] attributes() {
      return users.attributes().toArray(String[]::new);
    }

    /// Whether any attribute of the entry has exactly this user name. Checking all attributes is
    /// safe, because only the user name attributes were requested. It is also necessary, because
    /// the server may return them under other names.
    private static boolean hasName(Entry entry, String username) {
      return entry.getAttributes().stream()
          .anyMatch(attribute -> List.of(attribute.getValues()).contains(username));
    }

    @Override
    public void probe() throws IOException {
      try {
        var unused =
            switch (users) {
              case LdapUsers.Direct unused2 -> connection.bind("", "");
              case LdapUsers.Principal unused2 -> connection.bind("", "");
              case LdapUsers.Search search -> searchThenBind(search, PROBE, "");
            };
      } catch (LDAPException e) {
        // A server that refuses anonymous binds has still responded, so it is reachable.
        if (!REFUSALS.contains(e.getResultCode())) {
          throw new IOException(e);
        }
      }
    }

    @Override
    public void close() {
      connection.close();
    }
  }
}

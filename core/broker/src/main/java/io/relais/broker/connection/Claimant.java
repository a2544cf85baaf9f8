package io.relais.broker.connection;

import io.relais.broker.access.Client;
import io.relais.broker.access.Grant;
import io.relais.broker.access.JwtSource;
import io.relais.broker.listener.Cause;
import io.relais.broker.session.LiveRules;
import io.relais.protocol.Packet;
import io.relais.protocol.Property;
import io.relais.storage.SessionUser;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// A client that has logged in and wants the session of its client ID, which another user may have.
///
/// Owner: immutable.
///
/// @param username the [SessionUser#storedName] under which the client can own a session, or null
///   if the client is anonymous or its user name is a token
record Claimant(Client client, @Nullable String username, boolean isPersistent, LiveRules rules) {
  private static final Cause OWNED =
      new Cause(
          "the session of this client ID belongs to another user",
          "Give the client another ID, or run `relais ctl sessions release ID`, which keeps the queue.");
  private static final Cause CONNECTED =
      new Cause(
          "another user is connected with this client ID",
          "Give the client another ID, or bind the ID to its user with a connect rule.");
  private static final Cause NAMELESS_CONNECTED =
      new Cause(
          "a client that is anonymous or has a token as its user name is connected with this client ID",
          "Disconnect that client, give this client another ID, or bind the ID to its user with a connect rule.");

  /// @param isCertified whether a certificate or a pre-shared key has supplied the user name
  static Claimant of(
      Client client,
      Packet.Connect connect,
      boolean isCertified,
      boolean isPersistent,
      LiveRules rules) {
    String name = client.username();
    return new Claimant(
        client,
        name == null || name.isEmpty() || (!isCertified && isToken(name, client, connect))
            ? null
            : SessionUser.storedName(name),
        isPersistent,
        rules);
  }

  /// Whether an external source has accepted the user name in CONNECT as the credential itself.
  /// Such a name must not own a session, because the client's next token would be another user.
  private static boolean isToken(String name, Client client, Packet.Connect connect) {
    if (client.grant().origin() != Grant.Origin.ELSEWHERE
        || !name.equals(connect.username())
        || connect.properties().has(Property.AUTHENTICATION_METHOD)) {
      return false;
    }
    byte[] password = connect.password();
    return password == null
        || password.length == 0
        || Arrays.equals(password, name.getBytes(StandardCharsets.UTF_8))
        || JwtSource.isToken(name);
  }

  boolean isInFile() {
    return client.grant().origin() == Grant.Origin.FILE_USER;
  }

  /// Returns why this client cannot have the session, or null if it can.
  ///
  /// @param user the session's current user, or null if it has none
  @Nullable Cause refusalBy(@Nullable SessionUser user) {
    return user == null || !user.refuses(username, isPersistent) || isBound(user)
        ? null
        : cause(user);
  }

  /// Explains a refusal without a user name, because the refused client gets the reason too.
  static Cause cause(@Nullable SessionUser user) {
    if (user == null || user.isOwner()) {
      return OWNED;
    }
    return user.isNameless() ? NAMELESS_CONNECTED : CONNECTED;
  }

  /// Whether the configuration gives the client ID to this client rather than to the current user.
  boolean isBound(@Nullable SessionUser user) {
    return (username != null
            && rules.tenancy().settings().withUsernameAsId().contains(client.listener()))
        || rules.policy().bindsClientId(client, user == null ? null : user.name());
  }
}

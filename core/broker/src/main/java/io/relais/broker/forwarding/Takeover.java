package io.relais.broker.forwarding;

import io.relais.storage.SessionUser;
import io.relais.storage.table.ByteReader;
import io.relais.storage.table.ByteWriter;
import org.jspecify.annotations.Nullable;

/// Asks the other nodes to end a client's older connection. It says who has logged in, because the
/// sender may not have applied yet that the session belongs to another user.
///
/// @param isForced whether the older connection ends whoever its user is. Nodes before cluster
///   format 9 send and read only the client ID, which means the same
/// @param username the [SessionUser#storedName] of the new connection, or null if it has none
public record Takeover(
    String clientId, boolean isForced, @Nullable String username, boolean isPersistent) {
  private static final int PERSISTENT = 1;
  private static final int HAS_USER = 2;

  /// @param user the session's current user, or null if it has none
  public boolean isRefusedBy(@Nullable SessionUser user) {
    return !isForced && user != null && user.refuses(username, isPersistent);
  }

  ByteWriter write(ByteWriter to) {
    to.sized(clientId);
    if (isForced) {
      return to;
    }
    to.u1((isPersistent ? PERSISTENT : 0) | (username != null ? HAS_USER : 0));
    return username == null ? to : to.sized(username);
  }

  static Takeover read(ByteReader from) {
    String clientId = from.string();
    if (from.isAtEnd()) {
      return new Takeover(clientId, true, null, false);
    }
    int flags = from.u1();
    return new Takeover(
        clientId, false, (flags & HAS_USER) != 0 ? from.string() : null, (flags & PERSISTENT) != 0);
  }
}

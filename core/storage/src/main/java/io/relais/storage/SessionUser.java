package io.relais.storage;

import io.relais.formats.Sha256;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// The user who owns a session, or who is connected to a session that has no owner.
///
/// @param name the user name, as [#storedName] returns it; empty for [#NAMELESS]
/// @param isOwner whether the session belongs to the user. If not, the session is transient or was
///   released, and the store forgets the user when the connection ends
/// @param isInFile whether the user is in a password file. The store does not know these files, so
///   a node releases the sessions of the users who are no longer in them
public record SessionUser(String name, boolean isOwner, boolean isInFile) {
  /// A connected client that is anonymous, or whose user name is a token. All such clients count as
  /// one user, who never owns a session.
  public static final SessionUser NAMELESS = new SessionUser("", false, false);

  private static final int NAME_LENGTH_MAX = 128;

  /// Returns the user that a session has after a login.
  ///
  /// @param storedName the [#storedName] of the login, or null if it has no lasting name
  public static SessionUser of(
      @Nullable String storedName, boolean isPersistent, boolean isInFile) {
    return storedName == null ? NAMELESS : new SessionUser(storedName, isPersistent, isInFile);
  }

  /// Returns a name of bounded length. A long name is replaced by its beginning, `#` and its hash.
  /// The result is then longer than every name that is stored unchanged.
  public static String storedName(String username) {
    if (username.length() <= NAME_LENGTH_MAX) {
      return username;
    }
    return username.substring(0, username.offsetByCodePoints(0, NAME_LENGTH_MAX / 2))
        + "#"
        + Sha256.hex(username.getBytes(StandardCharsets.UTF_8));
  }

  public boolean isNameless() {
    return name.isEmpty();
  }

  /// Whether a login with this session's client ID must be refused. Only the owner may use an owned
  /// session. A persistent login may not displace another user's client either, because the login
  /// would then own the client ID, and that client could not return.
  ///
  /// @param other the stored name of the user who logs in, or null for a nameless client
  public boolean refuses(@Nullable String other, boolean isPersistent) {
    boolean isSameUser = other == null ? isNameless() : name.equals(other);
    return !isSameUser && (isOwner || isPersistent);
  }
}

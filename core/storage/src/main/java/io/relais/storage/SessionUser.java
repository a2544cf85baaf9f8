package io.relais.storage;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// The user who owns a session, or who is connected to a session that has no owner.
///
/// @param name the user name, as [#storedName] returns it
/// @param isOwner whether the session belongs to the user. If not, the session is transient or was
///   released, and the store forgets the user when the connection ends
/// @param isInFile whether the user is in a password file. The store does not know these files, so
///   a node releases the sessions of the users who are no longer in them
public record SessionUser(String name, boolean isOwner, boolean isInFile) {
  private static final int NAME_LENGTH_MAX = 128;

  /// Returns a name of bounded length. A long name is replaced by its beginning, `#` and its hash.
  /// The result is then longer than every name that is stored unchanged.
  public static String storedName(String username) {
    if (username.length() <= NAME_LENGTH_MAX) {
      return username;
    }
    try {
      byte[] hash =
          MessageDigest.getInstance("SHA-256").digest(username.getBytes(StandardCharsets.UTF_8));
      return username.substring(0, username.offsetByCodePoints(0, NAME_LENGTH_MAX / 2))
          + "#"
          + HexFormat.of().formatHex(hash);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /// Whether a login with this session's client ID must be refused. Only the owner may use an owned
  /// session. A persistent login may not displace another user's client either, because the login
  /// would then own the client ID, and that client could not return.
  ///
  /// @param other the stored name of the user who logs in, or null for an anonymous client
  public boolean refuses(@Nullable String other, boolean isPersistent) {
    return !name.equals(other) && (isOwner || isPersistent);
  }
}

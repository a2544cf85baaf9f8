package io.relais.broker.control;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Identifies the fields of a stored JSON document that contain secrets.
public interface SecretFields<T> {
  /// Matches an encrypted secret. Group 1 is the ID of its encryption key.
  Pattern ENCRYPTED = Pattern.compile("\\$aes-gcm\\$(\\p{XDigit}{16})\\$[\\w-]{38,}");

  /// Whether a secret is still encrypted after it was read from the store. The plain text is then
  /// unavailable, so the value must not be used.
  static boolean isMissing(@Nullable String secret) {
    return secret != null && ENCRYPTED.matcher(secret).matches();
  }

  /// Supplies the value that replaces a secret.
  interface Replacement {
    /// Returns the value that replaces a secret.
    ///
    /// @param name identifies the secret to a person who has to enter it again, or null if this
    ///   secret never has to be entered again
    String of(@Nullable String name, String secret);
  }

  /// Returns a copy of the document in which each secret is replaced.
  T replace(T document, Replacement replacement);
}

package io.relais.broker.control;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Says where a document has secrets.
public interface SecretFields<T> {
  /// An encrypted secret, with the ID of its key.
  Pattern ENCRYPTED = Pattern.compile("\\$aes-gcm\\$(\\p{XDigit}{16})\\$[\\w-]{38,}");

  /// Whether a secret that was read is still encrypted, and so must not be used.
  static boolean isMissing(@Nullable String secret) {
    return secret != null && ENCRYPTED.matcher(secret).matches();
  }

  /// Gives what stands in the place of one secret.
  interface Replacement {
    /// @param name under which a person would enter it again; null: nobody has to
    String of(@Nullable String name, String secret);
  }

  /// @return a copy
  T replace(T document, Replacement replacement);
}

package io.relais.api;

import java.util.List;

/// The passwords, tokens and private keys in the store.
///
/// @param any whether it has one
/// @param keyInBackups whether everybody who has a backup can read them
/// @param missing those that this node cannot decrypt, and that a person has to enter again
public record StoredSecrets(boolean any, boolean keyInBackups, List<String> missing) {
  /// The warning for [#keyInBackups].
  public static final String READABLE =
      "Anyone with a backup can read the stored secrets. To change that, set secrets.key-in-backups to"
          + " false, and keep a copy of the key; see docs/secrets.md";
}

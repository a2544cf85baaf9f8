package io.relais.api;

import java.util.List;

/// The status of the passwords, tokens and private keys that Relais stores in encrypted form.
/// Returned by `GET /api/v1/store/secrets`.
///
/// @param any Whether at least one secret is stored.
/// @param keyInBackups Whether backups contain the encryption key, so that anyone with a backup can
///   read the secrets.
/// @param missing The names of the secrets that this node cannot decrypt. You must enter these
///   secrets again.
public record StoredSecrets(boolean any, boolean keyInBackups, List<String> missing) {
  /// The warning to show if `keyInBackups` is true.
  public static final String READABLE =
      "Anyone with a backup can read the stored secrets. To change that, set secrets.key-in-backups to"
          + " false, and keep a copy of the key; see docs/secrets.md";
}

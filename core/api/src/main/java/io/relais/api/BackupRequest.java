package io.relais.api;

/// A request for a backup that includes the encryption key for stored secrets. Accepted by `POST
/// /api/v1/store/backup`.
///
/// @param passphrase The passphrase that protects the encryption key in the backup. It must have at
///   least 12 characters, not counting leading and trailing whitespace.
public record BackupRequest(String passphrase) {
  /// Returns the name of this type, without the passphrase.
  @Override
  public String toString() {
    return "BackupRequest";
  }
}

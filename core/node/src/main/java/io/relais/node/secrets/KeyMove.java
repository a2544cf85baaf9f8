package io.relais.node.secrets;

import org.jspecify.annotations.Nullable;

/// The stored record that Relais moves the encryption key out of the store without being asked to,
/// as it does after an upgrade. The record is written before the move, so no crash can leave the
/// operator unaware that backups lack the key.
///
/// @param fromId the ID of the key that leaves the store, or null if the store had no key yet
/// @param copiedId the ID of the key of which the operator has confirmed a copy, or null if there
///   is no confirmation
record KeyMove(@Nullable String fromId, @Nullable String copiedId) {
  static final String COLLECTION = "secret-key-move";
  static final String ID = "move";
}

package io.relais.broker.access;

/// What a client's login depends on. The client is disconnected when that no longer holds, see
/// [Authentication#revocation].
public sealed interface Credential {
  /// The password of a built-in user.
  ///
  /// @param originalHash identifies the password. Rehashing does not change this value
  record Password(String originalHash) implements Credential {
    @Override
    public String toString() {
      return "Password"; // keeps the hash out of logs
    }
  }

  /// The decision of an authentication source that does not report changes of its users.
  record AcceptedBy(String source) implements Credential {}
}

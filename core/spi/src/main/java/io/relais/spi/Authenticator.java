package io.relais.spi;

import java.io.IOException;

/// A source of users. Relais asks it after its own users, tokens and directories, and before an
/// HTTP service. Those that a program gives to the builder of an embedded broker are asked first.
///
/// Several threads call it at once, and it may wait. If it throws or takes longer than
/// `limits.plugin-timeout`, the client is refused.
@FunctionalInterface
public interface Authenticator extends AutoCloseable {
  /// The keys of `authentication.NAME`.
  interface Settings {
    /// @throws IOException with a message for the operator. The node does not start then
    Authenticator open() throws IOException;
  }

  /// What an authenticator says about a login.
  enum Decision {
    /// The client is this user.
    ACCEPT,
    /// The password is wrong. No other source is asked.
    REFUSE,
    /// It does not know this user. The next source is asked, and if none knows it, it is refused.
    UNKNOWN
  }

  /// Called for each client that gives a user name.
  ///
  /// @param password empty if the client gives none
  Decision authenticate(Client client, String username, byte[] password) throws Exception;

  @Override
  default void close() {}
}

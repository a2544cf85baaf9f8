package io.relais.spi;

import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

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

  /// A decision with details.
  ///
  /// @param username who the client is; null: it has no name
  /// @param groups for the access rules
  /// @param expiresAt when the connection ends; null: never
  /// @param reason why it is refused, for operators
  record LoginAnswer(
      Decision decision,
      @Nullable String username,
      Set<String> groups,
      @Nullable Instant expiresAt,
      @Nullable String reason) {
    public static final LoginAnswer UNKNOWN =
        new LoginAnswer(Decision.UNKNOWN, null, Set.of(), null, null);

    public LoginAnswer {
      Objects.requireNonNull(decision, "it returned null");
      groups = Set.copyOf(groups);
    }

    public static LoginAnswer accept(@Nullable String username) {
      return new LoginAnswer(Decision.ACCEPT, username, Set.of(), null, null);
    }

    public static LoginAnswer refuse(String reason) {
      return new LoginAnswer(Decision.REFUSE, null, Set.of(), null, reason);
    }

    public LoginAnswer withGroups(Set<String> names) {
      return new LoginAnswer(decision, username, names, expiresAt, reason);
    }

    public LoginAnswer until(Instant end) {
      return new LoginAnswer(decision, username, groups, end, reason);
    }
  }

  /// An authenticator that gives a [LoginAnswer].
  interface Detailed extends Authenticator {
    /// Called for each client that gives a user name or a password.
    ///
    /// @param username null if it gives only a password, like a token
    /// @param password empty if it gives none
    LoginAnswer answer(Client client, @Nullable String username, byte[] password) throws Exception;

    @Override
    default Decision authenticate(Client client, String username, byte[] password)
        throws Exception {
      return answer(client, username, password).decision();
    }
  }

  /// Lets a lambda give a [LoginAnswer].
  static Authenticator detailed(Detailed authenticator) {
    return authenticator;
  }

  /// Called for each client that gives a user name.
  ///
  /// @param password empty if the client gives none
  Decision authenticate(Client client, String username, byte[] password) throws Exception;

  @Override
  default void close() {}
}

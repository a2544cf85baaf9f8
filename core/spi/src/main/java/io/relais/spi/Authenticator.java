package io.relais.spi;

import java.io.IOException;
import java.time.Instant;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Checks the user name and password of a client that connects.
///
/// An authenticator is one of several *authentication sources* that can check a login. Relais
/// queries these sources in order, until one of them accepts or refuses the login. A plugin's
/// authenticator comes after Relais's own user list, JWT validation and user directories (SQL,
/// Redis and LDAP), and before an external HTTP authentication service. Authenticators that an
/// application passes to the builder of an embedded broker come before all other sources. To return
/// groups, an expiry time or a reason, implement [Detailed].
///
/// # Lifecycle
///
/// At startup, each node creates its own authenticator with [Settings#open]. If a configuration
/// change affects the `authentication` section or a listener's `user-sources` or `password-file`
/// setting, Relais opens a new authenticator. It closes the old one 30 seconds later, so that
/// logins in progress can finish. At shutdown, Relais calls [#close] after it has disconnected the
/// clients.
///
/// Relais never closes an authenticator that was passed to the builder of an embedded broker.
///
/// # Threads
///
/// Implementations must be thread-safe. Up to 64 calls run concurrently, never on an event loop,
/// and they may block. A call must return within `limits.plugin-timeout` (5 seconds by default),
/// which includes any wait for a free thread. Relais interrupts a call that exceeds this limit.
///
/// # Failures
///
/// If a call throws, returns null or times out, Relais refuses the client with reason code 0x88
/// (Server unavailable), and queries no further source. This counts as a [plugin failure][Plugin],
/// unless the exception is an [Authorizer.TryLater]. To refuse wrong credentials, return
/// [Decision#REFUSE] instead of throwing.
@FunctionalInterface
public interface Authenticator extends AutoCloseable {
  /// The settings of an authenticator, which operators write in the `authentication.NAME` section
  /// of the configuration. `NAME` is the name of the [Extension]. Implement this interface with a
  /// record, and pass the record's class to that `Extension`. These settings cannot be changed
  /// through the REST API.
  interface Settings {
    /// Creates the authenticator. This method may block for up to one minute. If it throws or times
    /// out, the node does not start or, if it is already running, rejects the configuration change
    /// that caused the call.
    ///
    /// `relais config check` also calls this method, and then closes the authenticator.
    ///
    /// @return An authenticator that is ready for use.
    /// @throws IOException If the authenticator cannot be created. Operators see the message.
    Authenticator open() throws IOException;
  }

  /// The result of checking a login.
  enum Decision {
    /// The credentials are valid, and the client is logged in as this user.
    ACCEPT,
    /// The password is wrong. Relais refuses the client with reason code 0x86 (Bad User Name or
    /// Password), and tries no other way to authenticate it.
    REFUSE,
    /// The authenticator does not know this user. Relais tries the next authentication source, such
    /// as another authenticator, and refuses the client if no source knows the user.
    UNKNOWN
  }

  /// A [Decision] with details about the login. Create one with [#accept], [#refuse] or [#UNKNOWN].
  ///
  /// @param decision Whether the login is accepted, refused or left to the next authentication
  ///   source, such as another authenticator.
  /// @param username The user name that an accepted client gets, or null if it has no name.
  /// @param groups The groups of an accepted client, which access rules can refer to. At most 256
  ///   names of up to 256 characters, which must not be blank or contain control characters. If a
  ///   name is invalid, Relais refuses the client as if the authenticator had thrown an exception.
  /// @param expiresAt When Relais disconnects the client, or null if the login never expires. If
  ///   the time has already passed, the login is refused.
  /// @param reason Why the login is refused, for operators. If null, Relais reports a wrong
  ///   password.
  record LoginAnswer(
      Decision decision,
      @Nullable String username,
      Set<String> groups,
      @Nullable Instant expiresAt,
      @Nullable String reason) {
    /// The answer for a user that this authenticator does not know. Relais then tries the next
    /// authentication source, such as another authenticator.
    public static final LoginAnswer UNKNOWN =
        new LoginAnswer(Decision.UNKNOWN, null, Set.of(), null, null);

    /// Creates an answer with an immutable copy of the groups.
    public LoginAnswer {
      Objects.requireNonNull(decision, "it returned null");
      groups = Set.copyOf(groups);
    }

    /// Returns an answer that accepts the login, without groups or an expiry time.
    ///
    /// @param username The user name that the client gets, or null if it has no name.
    public static LoginAnswer accept(@Nullable String username) {
      return new LoginAnswer(Decision.ACCEPT, username, Set.of(), null, null);
    }

    /// Returns an answer that refuses the login.
    ///
    /// @param reason Why the login is refused, for operators.
    public static LoginAnswer refuse(String reason) {
      return new LoginAnswer(Decision.REFUSE, null, Set.of(), null, reason);
    }

    /// Returns a copy of this answer with other groups.
    ///
    /// @param names The group names, which replace the current ones.
    public LoginAnswer withGroups(Set<String> names) {
      return new LoginAnswer(decision, username, names, expiresAt, reason);
    }

    /// Returns a copy of this answer with an expiry time.
    ///
    /// @param end When Relais disconnects the client.
    public LoginAnswer until(Instant end) {
      return new LoginAnswer(decision, username, groups, end, reason);
    }
  }

  /// An authenticator that returns a [LoginAnswer], and can also check clients that send only a
  /// password. Relais calls [#answer] instead of [#authenticate]. Lifecycle, threads and failures
  /// are the same as for any [Authenticator].
  interface Detailed extends Authenticator {
    /// Checks the credentials of a client that sent a user name, a password or both.
    ///
    /// @param client The client. It is not logged in yet.
    /// @param username The user name, or null if the client sent only a password, such as a token.
    /// @param password The password, or an empty array if the client sent none.
    /// @return The decision and its details.
    /// @throws Exception If the credentials cannot be checked. The client is refused.
    LoginAnswer answer(Client client, @Nullable String username, byte[] password) throws Exception;

    /// Calls [#answer], and returns only its decision.
    @Override
    default Decision authenticate(Client client, String username, byte[] password)
        throws Exception {
      return answer(client, username, password).decision();
    }
  }

  /// Lets you write a [Detailed] authenticator as a lambda where an `Authenticator` is expected.
  ///
  /// ```java
  /// Authenticator tokens =
  ///     Authenticator.detailed((client, name, token) -> LoginAnswer.refuse("token revoked"));
  /// ```
  ///
  /// @return The argument, unchanged.
  static Authenticator detailed(Detailed authenticator) {
    return authenticator;
  }

  /// Checks the credentials of a client. Relais does not call this method for clients without a
  /// user name.
  ///
  /// @param client The client. It is not logged in yet.
  /// @param username The user name from the CONNECT packet.
  /// @param password The password, or an empty array if the client sent none.
  /// @return Whether the login is accepted, refused or left to the next authentication source, such
  ///   as another authenticator.
  /// @throws Exception If the credentials cannot be checked. The client is refused.
  Decision authenticate(Client client, String username, byte[] password) throws Exception;

  /// Releases the authenticator's resources. Relais waits up to five seconds for this method. The
  /// default implementation does nothing.
  @Override
  default void close() {}
}

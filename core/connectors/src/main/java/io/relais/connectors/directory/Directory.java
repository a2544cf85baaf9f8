package io.relais.connectors.directory;

import io.relais.connectors.Remote;
import java.io.IOException;
import java.util.List;

/// A server that stores user accounts. [DirectorySource] queries it.
///
/// Owner: immutable.
public interface Directory {
  /// The placeholder for the user name in queries, keys and filters.
  String USERNAME = "${username}";

  /// The user name that Relais looks up to check whether a server works.
  String PROBE = "relais-probe";

  /// The settings of one section of `authentication`.
  interface Settings {
    Directory directory();

    /// The position of this directory server in the login order. Lower ranks are queried first.
    int rank();
  }

  /// Returns the name of this directory's section in the configuration.
  String name();

  Remote remote();

  /// @param remote the result of [#remote], with its addresses in the order in which they should be
  ///   tried
  Link connect(Remote remote) throws IOException;

  /// A connection to the server. Its methods block until the server responds. After an exception,
  /// callers only close the connection.
  ///
  /// Owner: one thread at a time.
  interface Link {
    /// Looks up a user.
    ///
    /// @param password the client's password, or an empty string if the client sent none that could
    ///   be valid
    Finding ask(String username, String clientId, String password) throws IOException;

    /// Checks that the server responds.
    default void probe() throws IOException {
      var unused = ask(PROBE, PROBE, "");
    }

    void close();
  }

  /// The result of looking up a user.
  sealed interface Finding {
    /// The result for a user name that the server finds under a different spelling. The login is
    /// refused, because servers often ignore case and trailing spaces, but access rules and bans do
    /// not.
    Finding OTHER_SPELLING =
        new Wrong("the user name does not exactly match the name in the directory");

    record Unknown() implements Finding {}

    /// The server has checked the password, and it is correct.
    record Right(List<String> groups) implements Finding {
      public Right() {
        this(List.of());
      }
    }

    /// The credentials are wrong.
    ///
    /// @param why the reason, for operators
    record Wrong(String why) implements Finding {}

    /// The server has returned the stored hash, so Relais must check the password itself.
    record Stored(HashFormat format, String hash, String salt, List<String> groups)
        implements Finding {
      public Stored(HashFormat format, String hash, String salt) {
        this(format, hash, salt, List.of());
      }

      @Override
      public String toString() {
        return "Stored"; // keeps the hash out of logs
      }
    }
  }
}

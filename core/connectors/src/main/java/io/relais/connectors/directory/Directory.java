package io.relais.connectors.directory;

import io.relais.connectors.Remote;
import java.io.IOException;
import java.util.List;

/// A server that knows users. [DirectorySource] asks it.
///
/// Owner: immutable.
public interface Directory {
  /// Stands for the user name in queries, keys and filters.
  String USERNAME = "${username}";

  /// The name that Relais looks up to see whether a server works.
  String PROBE = "relais-probe";

  /// The keys of a section of `authentication`.
  interface Settings {
    Directory directory();

    /// Directories with a lower rank are asked first.
    int rank();
  }

  /// The name of its section in the configuration.
  String name();

  Remote remote();

  /// @param remote that of [#remote], with its addresses in the order in which they are tried
  Link connect(Remote remote) throws IOException;

  /// A connection. Its methods wait for the server. After an exception, it is only closed.
  ///
  /// Owner: one thread at a time.
  interface Link {
    /// @param password empty: the client has none that could be right
    Finding ask(String username, String clientId, String password) throws IOException;

    /// Checks that the server answers.
    default void probe() throws IOException {
      var unused = ask(PROBE, PROBE, "");
    }

    void close();
  }

  /// What the server says about a user.
  sealed interface Finding {
    /// Servers often ignore case and trailing spaces, but access rules and bans do not.
    Finding OTHER_SPELLING =
        new Wrong("the user name does not exactly match the name in the directory");

    record Unknown() implements Finding {}

    /// The server has checked the password.
    record Right(List<String> groups) implements Finding {
      public Right() {
        this(List.of());
      }
    }

    /// @param why for operators
    record Wrong(String why) implements Finding {}

    /// Relais must check the password.
    record Stored(HashFormat format, String hash, String salt, List<String> groups)
        implements Finding {
      public Stored(HashFormat format, String hash, String salt) {
        this(format, hash, salt, List.of());
      }

      @Override
      public String toString() {
        return "Stored"; // no hash in logs
      }
    }
  }
}

package io.relais.node.loader;

/// Where a value comes from.
public sealed interface Origin {

  /// The default value, because no source has set the setting.
  record Standard() implements Origin {
    @Override
    public String toString() {
      return "default";
    }
  }

  /// A position in the configuration file. Line and column numbers start at 1.
  record InFile(String file, int line, int column) implements Origin {
    @Override
    public String toString() {
      return file + ":" + line + ":" + column;
    }
  }

  /// An environment variable.
  record Environment(String name) implements Origin {
    @Override
    public String toString() {
      return "environment " + name;
    }
  }

  /// A value that was set through the API, and is kept in the store.
  ///
  /// @param revision the current revision number of the values set through the API
  /// @param key the key under which the API stored the value. A list is stored as a whole, so for
  ///   `listeners.0.bind` this is `listeners`
  record Api(long revision, String key) implements Origin {
    @Override
    public String toString() {
      return "API, revision " + revision;
    }
  }

  /// A command-line option, as it was written.
  record Option(String text) implements Origin {
    @Override
    public String toString() {
      return text;
    }
  }
}

package io.relais.cli;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/// Runs the common forms of `relais start` without picocli. Loading picocli would take a quarter of
/// the startup time, because its class file version is too old for the JVM's startup cache.
/// [StartCommand] handles help, usage errors and all other forms.
final class PlainStart {
  private PlainStart() {}

  /// @return null if picocli must parse the arguments
  static @Nullable ConfigurationOptions parse(String... arguments) {
    if (arguments.length == 0 || !arguments[0].equals("start")) {
      return null;
    }
    var options = new ConfigurationOptions();
    options.set = new ArrayList<>();
    options.listen = new ArrayList<>();
    for (int at = 1; at < arguments.length; at++) {
      String name = arguments[at];
      if (name.equals("--lan") && !options.lan) {
        options.lan = true;
      } else if (++at == arguments.length || !add(options, name, arguments[at])) {
        return null;
      }
    }
    return options;
  }

  private static boolean add(ConfigurationOptions options, String name, String value) {
    if (value.startsWith("-") || value.startsWith("@")) { // leave options and @files to picocli
      return false;
    }
    return switch (name) {
      case "--set" -> options.set.add(value);
      case "--listen" -> options.listen.add(value);
      case "--config", "-c" -> options.file == null && setFile(options, value);
      default -> false;
    };
  }

  private static boolean setFile(ConfigurationOptions options, String path) {
    try {
      options.file = Path.of(path);
      return true;
    } catch (InvalidPathException e) {
      return false; // picocli will report the error
    }
  }

  /// @return the exit code. The method only returns if the node fails
  static int run(ConfigurationOptions options) {
    var err = new PrintWriter(System.err, true, System.err.charset());
    try {
      return NodeProcess.run(options, new PrintWriter(System.out, true, System.out.charset()), err);
    } catch (IOException | InterruptedException | RuntimeException e) {
      return Failures.report(e, err);
    }
  }
}

package io.relais.runner;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;

/// Builds the tests of a module, such as `core/broker`, and prints their class path. It must be run
/// in the repository root.
public final class Main {
  private Main() {}

  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path root = Path.of("").toRealPath();
    try {
      System.out.println(
          Build.testsOf(root, root.resolve(arguments[0])).stream()
              .map(Path::toString)
              .collect(Collectors.joining(File.pathSeparator)));
    } catch (BuildException e) {
      System.err.println(e.getMessage());
      System.exit(1);
    }
  }
}

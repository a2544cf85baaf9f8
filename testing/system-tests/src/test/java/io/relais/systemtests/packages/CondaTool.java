package io.relais.systemtests.packages;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/// Finds a program that Debian lacks, and that `./relais test` installs from conda-forge.
public final class CondaTool {
  private CondaTool() {}

  /// Returns the path of the program, or skips the test if the program is not on the `PATH`.
  public static Path require(String name) {
    return Stream.of(System.getenv().getOrDefault("PATH", "").split(":"))
        .map(folder -> Path.of(folder, name))
        .filter(Files::isExecutable)
        .findFirst()
        .orElseGet(() -> Assumptions.abort("put " + name + " or micromamba on the PATH"));
  }
}

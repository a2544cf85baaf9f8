package io.relais.cli;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.IVersionProvider;

/// Provides the text that `--version` prints.
final class Version implements IVersionProvider {

  /// Returns the version of the installed package. In the source tree, the version comes from a
  /// resource that Maven writes.
  static String ofRelais() {
    String home = System.getProperty("relais.home");
    try (InputStream resource =
        home != null
            ? Files.newInputStream(Path.of(home, "VERSION"))
            : Version.class.getResourceAsStream("version.txt")) {
      if (resource == null) {
        throw new IllegalStateException("version.txt is missing from the build");
      }
      return new String(resource.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException unreadable) {
      throw new UncheckedIOException(unreadable);
    }
  }

  /// Returns the version with the commit, like `1.0.0+2f0cfae3`. The launchers pass the commit if
  /// the sources came from git.
  static String withCommit() {
    String commit = System.getProperty("relais.commit", "");
    return commit.isEmpty() ? ofRelais() : ofRelais() + "+" + commit;
  }

  @Override
  public String[] getVersion() {
    return new String[] {
      "relais " + withCommit() + " (java " + Runtime.version().feature() + javaUpdate() + ")"
    };
  }

  private static String javaUpdate() {
    Runtime.Version version = Runtime.version();
    return "." + version.interim() + "." + version.update();
  }
}

package io.relais.systemtests.clients;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/// A Node.js package from a directory under `src/test`. The directory is copied to `target`, where
/// the dependencies are installed at the versions in its lock file.
///
/// @param interpreter the `node` executable that runs the package
/// @param home the directory of the installed copy
public record NodePackage(Path interpreter, Path home) {
  private static final String LOCK = "package-lock.json";

  public static NodePackage install(String name) {
    var installed =
        new NodePackage(
            Tool.require("node", "nodejs"),
            Path.of("target", name + System.getProperty("relais.test.fork", "")).toAbsolutePath());
    try {
      installed.fill(Path.of("src", "test", name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return installed;
  }

  private void fill(Path sources) throws IOException {
    // npm writes this file last. If the file is missing, the installation never ran or was
    // interrupted, so it runs now.
    Path done = home.resolve("node_modules/.package-lock.json");
    if (Files.exists(done) && Files.mismatch(home.resolve(LOCK), sources.resolve(LOCK)) >= 0) {
      Files.delete(done);
    }
    Files.createDirectories(home);
    try (Stream<Path> files = Files.list(sources)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        Files.copy(file, home.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
      }
    }
    if (Files.exists(done)) {
      return;
    }
    Tool.Outcome outcome =
        Tool.run(
            List.of(
                Tool.require("npm", "npm").toString(),
                "ci",
                "--ignore-scripts",
                "--no-audit",
                "--no-fund",
                "--prefer-offline"),
            home,
            new byte[0],
            Duration.ofMinutes(5));
    if (outcome.exitCode() != 0) {
      throw new AssertionError("npm could not install " + sources + ":\n" + outcome.output());
    }
  }
}

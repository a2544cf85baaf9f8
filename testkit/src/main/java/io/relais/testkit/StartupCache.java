package io.relais.testkit;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// One startup cache for all processes of [RelaisProcess]. Java caches only classes from jars, so
/// `mvnw verify` has a cache and `mvnw test` has none.
///
/// JUnit finds this extension as a service. It makes the cache before the first test, so that the
/// work disturbs no test that measures time.
///
/// Owner: any thread.
public final class StartupCache implements BeforeAllCallback {
  private static final class Once {
    static final List<String> OPTIONS = train();
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    var _ = options();
  }

  /// What a JVM needs to use it.
  static List<String> options() {
    return Once.OPTIONS;
  }

  private static List<String> train() {
    String classPath = RelaisProcess.classPath();
    if (!Stream.of(classPath.split(File.pathSeparator)).allMatch(entry -> entry.endsWith(".jar"))) {
      return List.of();
    }
    Path cache =
        Path.of("target", "relais-" + ProcessHandle.current().pid() + ".aot").toAbsolutePath();
    cache.toFile().deleteOnExit();
    List<String> command =
        new ArrayList<>(
            List.of(
                Commands.inRepository("packaging/train").toString(), "cluster", cache.toString()));
    command.addAll(RelaisProcess.java());
    command.addAll(List.of("-cp", classPath));
    Commands.run(command.toArray(String[]::new));
    return List.of("-XX:AOTCache=" + cache);
  }
}

package io.relais.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A copy of the repository's scripts. Maven is replaced by a script that records its arguments,
/// and each JDK by a folder with a `release` file.
final class FakeCheckout {
  private static final String JAVA =
      """
      #!/bin/sh
      case "$*" in
        *AOTCacheOutput*)
          for word in "$@"; do case $word in -XX:AOTCacheOutput=*) echo cache > "${word#*=}" ;; esac; done
          exit 0 ;;
      esac
      echo "java $0"
      echo "locale ${LC_ALL-}${LC_CTYPE-}"
      for word in "$@"; do echo "argument $word"; done
      exit 7
      """;
  private static final String MVNW =
      """
      #!/bin/sh
      echo "built $*" >> built
      echo "[INFO] Building relais-protocol 0.1.0-SNAPSHOT             [2/10]"
      mkdir -p tools/cli/target/unchecked/lib
      touch tools/cli/target/unchecked/relais-cli-1.jar tools/cli/target/unchecked/lib/other.jar
      echo other.jar > tools/cli/target/unchecked/dependencies
      [ ! -e maven-output ] || cat maven-output
      exit "$(cat result)"
      """;

  private final Path folder;
  final Path repository;

  FakeCheckout(Path folder) throws IOException {
    this.folder = folder;
    repository = Files.createDirectories(folder.toRealPath().resolve("a repository"));
    Files.createDirectories(repository.resolve("dist/packaging"));
    Files.createDirectories(repository.resolve("testing/system-tests"));
    for (String file :
        List.of(
            "relais",
            "dist/packaging/commit",
            "dist/packaging/memory",
            "dist/packaging/collector",
            "dist/packaging/clustered",
            "dist/packaging/train",
            "dist/packaging/jvm.options",
            "testing/system-tests/run",
            "testing/system-tests/report",
            "testing/system-tests/summary.awk",
            "testing/system-tests/install-programs",
            "testing/system-tests/install-packages")) {
      Files.copy(Path.of("../..", file), repository.resolve(file));
    }
    script(repository.resolve("mvnw"), MVNW);
    Files.writeString(repository.resolve("result"), "0");
    Files.createDirectories(repository.resolve(".mvn"));
    Files.writeString(repository.resolve("pom.xml"), "");
    Files.createDirectories(repository.resolve("tools/cli/src/main"));
    Files.writeString(repository.resolve("tools/cli/src/main/A.java"), "");
    Files.writeString(repository.resolve("tools/cli/pom.xml"), "");
  }

  Path jdk(String name, String version) throws IOException {
    Path home = folder.toRealPath().resolve("jvm").resolve(name).normalize();
    Files.createDirectories(home.resolve("bin"));
    script(home.resolve("bin/java"), JAVA);
    script(home.resolve("bin/javac"), "#!/bin/sh\n");
    Files.writeString(
        home.resolve("release"), "IMPLEMENTOR=\"X\"\nJAVA_VERSION=\"" + version + "\"\n");
    return home;
  }

  Ran launch(Path directory, String... command) throws IOException, InterruptedException {
    Path out = Files.createTempFile(folder, "out", "");
    Path err = Files.createTempFile(folder, "err", "");
    ProcessBuilder builder = new ProcessBuilder(new ArrayList<>(List.of(command)));
    builder.environment().clear();
    builder
        .environment()
        .putAll(
            Map.of(
                "PATH", pathWithoutJava(),
                "HOME", folder.toString(),
                "RELAIS_JVM_DIRS", folder.resolve("jvm").toString()));
    Process process =
        builder
            .directory(directory.toFile())
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    process.getOutputStream().close();
    assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
    return new Ran(process.exitValue(), Files.readString(out), Files.readString(err));
  }

  /// Returns a `PATH` with one folder, which contains the tools that the script needs but no
  /// `java`.
  String pathWithoutJava() throws IOException {
    Path tools = folder.resolve("tools");
    if (!Files.exists(tools)) {
      Files.createDirectories(tools);
      for (String tool :
          List.of(
              "sh",
              "dirname",
              "readlink",
              "grep",
              "cat",
              "find",
              "head",
              "mkdir",
              "rm",
              "mv",
              "cp",
              "sleep",
              "env",
              "id",
              "date",
              "awk",
              "sed",
              "od",
              "script",
              "tail",
              "touch",
              "ln",
              "tr",
              "chmod")) {
        for (String place : List.of("/usr/bin", "/bin")) {
          if (Files.exists(Path.of(place, tool)) && !Files.exists(tools.resolve(tool))) {
            Files.createSymbolicLink(tools.resolve(tool), Path.of(place, tool));
          }
        }
      }
    }
    return tools.toString();
  }

  static void script(Path file, String text) throws IOException {
    Files.writeString(file, text);
    assertThat(file.toFile().setExecutable(true)).isTrue();
  }

  static void inTheFuture(Path file) throws IOException {
    Files.setLastModifiedTime(
        file, java.nio.file.attribute.FileTime.fromMillis(System.currentTimeMillis() + 60_000));
  }
}

package io.relais.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/// The packages of `./relais package`, built from the classes of this JVM. Each package is built
/// when a test first requests it.
///
/// Owner: any thread.
public final class Packages {
  /// A value of `RELAIS_JVM_OPTIONS` for processes that exit before optimized code would pay off.
  /// It also skips bytecode verification, which `ArchiveTest` covers.
  public static final String QUICK_JVM_OPTIONS =
      "-XX:TieredStopAtLevel=1 -XX:-BytecodeVerificationRemote -XX:-AOTReplayTraining";

  private static final String CPU = System.getProperty("os.arch").replace("aarch64", "arm64");
  private static final Path FOLDER = Commands.inRepository("target/test-packages");
  private static final Path WORK = FOLDER.resolve("work");
  private static final Map<String, Path> BUILT = new HashMap<>();

  private Packages() {}

  public static Path archive() {
    return built("--archive");
  }

  /// Returns the container image, whose tag is `relais:` followed by [#version()].
  public static Path image() {
    return built("--image");
  }

  public static Path deb() {
    return built("--deb");
  }

  /// Returns the archive without a Java runtime, for this machine's CPU architecture.
  public static Path small() {
    return built("--small=" + CPU);
  }

  public static String version() {
    return read("VERSION").strip();
  }

  /// Returns the commit, or an empty string if the sources did not come from git.
  public static String commit() {
    return Commands.run(Commands.inRepository("dist/packaging/commit").toString()).strip();
  }

  /// Returns the version as a node and `--version` report it.
  public static String versionWithCommit() {
    return commit().isEmpty() ? version() : version() + "+" + commit();
  }

  /// Returns an archive of the same program that reports another version. It unpacks quickly,
  /// because it contains only the launcher and links to the other files.
  ///
  /// @param unpacked the path on the host where [#archive()] has been unpacked
  public static synchronized Path archiveWithVersion(String version, String unpacked) {
    Path file = FOLDER.resolve("relais-" + version + ".tar.gz");
    String script =
        """
        umask 022
        folder=$(mktemp -d)
        trap 'rm -r "$folder"' EXIT
        mkdir -p "$folder/relais/bin"
        cd "$folder/relais"
        echo "$0" >VERSION
        printf %s "$1" >bin/relais
        chmod +x bin/relais
        for part in cluster.aot lib native relais.aot relais.jar runtime share; do ln -s "$2/$part" .; done
        tar -czf "$3" -C .. relais
        """;
    Commands.run("sh", "-ec", script, version, read("bin/relais"), unpacked, file.toString());
    return file;
  }

  /// Returns an archive of version `9.9.9-broken`, in which `start` fails with exit code 1. All
  /// other commands work.
  public static Path brokenArchive() {
    String failure =
        "[ \"$1\" != start ] || { echo 'relais: this version is broken' >&2; exit 1; }";
    return variant("9.9.9-broken", read("bin/relais").replace("set -eu", failure + "\nset -eu"));
  }

  /// Runs `./relais package` with these options, like `--deb --cpu=arm64`, and returns the last
  /// file that it prints. Later calls with the same options return that file without building it
  /// again.
  public static synchronized Path built(String options) {
    return BUILT.computeIfAbsent(options, _ -> build(FOLDER, options));
  }

  /// Builds one package in `folder`. Intermediate results are reused only from earlier builds in
  /// the same folder.
  public static Path build(Path folder, String options) {
    String output =
        Commands.run(
            "env",
            "PATH=" + fastPath(),
            "sh",
            "-c",
            "exec \"$0\" \"$@\" " + options,
            Commands.inRepository("dist/packaging/package").toString(),
            System.getProperty("java.home"),
            RelaisProcess.classPath(),
            folder.resolve("work").toString(),
            "--fast",
            "--output",
            folder.toString());
    return Path.of(output.lines().toList().getLast());
  }

  /// Returns a `PATH` for programs that build or read packages. It has faster substitutes for
  /// `gzip` and `sha256sum`, which would otherwise take much of the CPU time of a build.
  public static String fastPath() {
    return Commands.inRepository("testing/system-tests/fast-tools") + ":" + System.getenv("PATH");
  }

  private static String read(String file) {
    archive();
    try {
      return Files.readString(WORK.resolve("relais").resolve(file));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Builds a copy of the archive with another version and launcher script. The archive consists of
  /// concatenated gzip parts, and only the first part, which contains just `VERSION` and the
  /// launcher, has to be rebuilt.
  private static synchronized Path variant(String version, String launcher) {
    Path file = FOLDER.resolve("relais-" + version + ".tar.gz");
    String script =
        """
        umask 022
        exec 9>"$0.lock"
        flock 9
        mkdir -p "$0/variant/relais/bin"
        cd "$0/variant"
        echo "$1" >relais/VERSION
        printf %s "$2" >relais/bin/relais
        chmod +x relais/bin/relais
        tar -c -b1 --sort=name --mtime=../relais/relais.jar relais | head -c -1024 | gzip |
          cat - "../program/rest.$4.gz" >archive
        mv archive "$3"
        """;
    Commands.run("sh", "-ec", script, WORK.toString(), version, launcher, file.toString(), CPU);
    return file;
  }
}

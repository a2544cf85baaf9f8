package io.relais.testkit;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/// The JVM startup cache (AOT cache) that all [RelaisProcess] processes share, across all test
/// JVMs. Java caches only classes from jars, so there is a cache in `mvnw verify`, which builds
/// jars, but not in `mvnw test`.
///
/// The first test that starts a process creates the cache.
///
/// Owner: any thread.
final class StartupCache {
  private static final String TRAINING = System.getProperty("relais.test.training", "cluster");

  private static final class Once {
    static final List<String> OPTIONS = train();
  }

  private StartupCache() {}

  /// Returns the JVM options that enable the cache.
  static List<String> options() {
    return Once.OPTIONS;
  }

  private static List<String> train() {
    String classPath = RelaisProcess.classPath();
    if (!Stream.of(classPath.split(File.pathSeparator)).allMatch(entry -> entry.endsWith(".jar"))) {
      return List.of();
    }
    Path folder = Path.of(Commands.buildFolder(), "startup-cache").toAbsolutePath();
    try (FileChannel lock =
        FileChannel.open(
            Path.of(folder + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      var _ = lock.lock();
      Path cache = folder.resolve(name(classPath));
      if (!Files.exists(cache)) {
        Commands.run("rm", "-rf", folder.toString());
        List<String> command =
            new ArrayList<>(
                List.of(
                    Commands.inRepository("dist/packaging/train").toString(),
                    TRAINING,
                    cache.toString()));
        command.addAll(RelaisProcess.java());
        // A short run is enough to record the cache. The processes that tests start do not use the
        // optimizing compiler, so the cache needs no method profiles for it.
        command.addAll(List.of("-Drelais.training.short=true", "-cp", classPath));
        Commands.run(command.toArray(String[]::new));
      }
      return List.of("-XX:AOTCache=" + cache);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Returns the cache's file name. A cache is valid only for the same Java version and options,
  /// and for jars with the same modification times.
  private static String name(String classPath) {
    List<Long> times =
        Stream.of(
                (classPath + File.pathSeparator + "../../dist/packaging/jvm.options")
                    .split(File.pathSeparator))
            .map(file -> new File(file).lastModified())
            .toList();
    return "%08x.aot"
        .formatted(Objects.hash(TRAINING, Runtime.version().toString(), classPath, times));
  }
}

package io.relais.runner;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Incrementally builds the tests of one module and all their dependencies.
///
/// Owner: the main thread. A file lock makes builds in other processes wait.
final class Build {
  private final Path root;
  private final Maven maven;
  private final Map<Path, SourceSet> updated = new HashMap<>();

  private Build(Path root) throws IOException {
    this.root = root;
    this.maven = new Maven(root);
  }

  /// @return the class path of the tests
  static List<Path> testsOf(Path root, Path module)
      throws IOException, InterruptedException, BuildException {
    Path file = Files.createDirectories(root.resolve(Maven.OUTPUT)).resolve("lock");
    try (var lock = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      if (lock.tryLock() == null) {
        System.err.println("relais: waiting for another build");
        var _ = lock.lock();
      }
      return new Build(root).run(module);
    }
  }

  private List<Path> run(Path module) throws IOException, InterruptedException, BuildException {
    maven.resolve(module);
    List<Path> classPath = new ArrayList<>(List.of(output(module, true)));
    classPath.addAll(dependencies(module, true));
    Set<Path> modules = new TreeSet<>();
    classPath.stream().filter(maven::isModule).map(maven::moduleOf).forEach(modules::add);
    maven.copyResources(modules);
    update(module, true);
    return withoutPoms(classPath);
  }

  private SourceSet update(Path module, boolean isTest) throws IOException, BuildException {
    Path folder = module.resolve(isTest ? "src/test/java" : "src/main/java");
    SourceSet done = updated.get(folder);
    if (done != null) {
      return done;
    }
    List<Path> dependencies = dependencies(module, isTest);
    List<CompiledFile> upstream = new ArrayList<>();
    for (Path entry : dependencies) {
      if (maven.isModule(entry)) {
        upstream.addAll(update(maven.moduleOf(entry), entry.endsWith("test-classes")).files());
      }
    }
    var set = new SourceSet(folder, output(module, isTest), withoutPoms(dependencies), upstream);
    int count = set.update().size();
    if (count > 0) {
      System.err.printf(
          "relais: compiled %d of %d files in %s%n",
          count, set.files().size(), root.relativize(folder));
    }
    updated.put(folder, set);
    return set;
  }

  private List<Path> dependencies(Path module, boolean isTest) throws IOException {
    List<Path> entries = new ArrayList<>(maven.classPath(module, isTest ? "test" : "compile"));
    if (isTest) {
      entries.addFirst(output(module, false));
    }
    return entries;
  }

  private static Path output(Path module, boolean isTest) {
    return module.resolve(Maven.OUTPUT).resolve(isTest ? "test-classes" : "classes");
  }

  private static List<Path> withoutPoms(List<Path> entries) {
    return entries.stream().filter(entry -> !entry.endsWith("pom.xml")).toList();
  }
}

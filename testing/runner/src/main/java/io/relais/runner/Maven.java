package io.relais.runner;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Runs Maven for everything except compilation: class paths, resources and the dashboard. Maven
/// runs only if the input files for one of these three have changed. This class works together with
/// the `incremental` profile of the root POM.
///
/// Owner: the holder of the build's lock.
final class Maven {
  static final String OUTPUT = "target/incremental";

  private final Path root;
  private final String poms;

  Maven(Path root) throws IOException {
    this.root = root;
    this.poms = stamp(root, path -> path.endsWith("src"), file -> file.endsWith("pom.xml"));
  }

  /// Brings [#classPath] up to date for a module and its dependencies.
  void resolve(Path module) throws IOException, InterruptedException, BuildException {
    Path stamp = module.resolve(OUTPUT).resolve("poms.stamp");
    if (!has(stamp, poms) || !classPath(module, "test").stream().allMatch(this::isResolved)) {
      run("class paths", List.of(module), "-am", "test-compile");
      Files.writeString(stamp, poms);
    }
  }

  private boolean isResolved(Path entry) {
    return Files.exists(isModule(entry) ? classPathFile(moduleOf(entry), "test") : entry);
  }

  /// @param scope `compile` or `test`
  /// @return jars, output folders of modules, and the POM paths of modules that must be built but
  ///   do not belong on the class path
  List<Path> classPath(Path module, String scope) throws IOException {
    return Stream.of(Files.readString(classPathFile(module, scope)).split(File.pathSeparator))
        .filter(entry -> !entry.isEmpty())
        .map(Path::of)
        .toList();
  }

  private static Path classPathFile(Path module, String scope) {
    return module.resolve(OUTPUT).resolve(scope + ".classpath");
  }

  boolean isModule(Path entry) {
    return entry.startsWith(root) && Files.exists(moduleOf(entry).resolve("pom.xml"));
  }

  Path moduleOf(Path file) {
    return root.resolve(root.relativize(file).subpath(0, 2));
  }

  void copyResources(Collection<Path> modules)
      throws IOException, InterruptedException, BuildException {
    Map<Path, String> changed = new TreeMap<>();
    for (Path module : modules) {
      String now =
          poms
              + generatorStamp(module)
              + stamp(
                  module,
                  path -> path.endsWith("src/main/java") || path.endsWith("src/test/java"),
                  _ -> true);
      if (!has(resourcesStamp(module), now)) {
        changed.put(module, now);
        deleteResources(module);
      }
    }
    if (!changed.isEmpty()) {
      run("resources", changed.keySet(), "process-resources", "resources:testResources");
    }
    for (Map.Entry<Path, String> module : changed.entrySet()) {
      Files.writeString(resourcesStamp(module.getKey()), module.getValue());
    }
  }

  /// Returns the names, sizes and modification times of the files from which a module generates
  /// resources, so that changes can be detected. The API module extracts its own Javadoc, and the
  /// dashboard includes the manual.
  private String generatorStamp(Path module) throws IOException {
    if (module.endsWith("core/api")) {
      return stamp(module.resolve("src/main/java"), _ -> false, _ -> true);
    }
    if (!module.endsWith("admin/dashboard")) {
      return "";
    }
    return stamp(root.resolve("docs"), _ -> false, _ -> true)
        + stamp(
            root, _ -> true, file -> file.endsWith("CHANGELOG.md") || file.endsWith("SECURITY.md"));
  }

  private static Path resourcesStamp(Path module) {
    return module.resolve(OUTPUT).resolve("resources.stamp");
  }

  /// Deletes the copied resources, because Maven would keep the copy of a resource whose source was
  /// deleted.
  private static void deleteResources(Path module) throws IOException {
    Files.deleteIfExists(resourcesStamp(module));
    for (String folder : List.of("classes", "test-classes")) {
      Path output = module.resolve(OUTPUT).resolve(folder);
      for (Path file : SourceSet.find(output, name -> !name.endsWith(".class"))) {
        Files.delete(file);
      }
    }
  }

  /// Returns the names, sizes and modification times of the files under a folder, excluding build
  /// output.
  private static String stamp(Path folder, Predicate<Path> skipped, Predicate<Path> counted)
      throws IOException {
    var stamp = new StringBuilder();
    try (Stream<Path> children = Files.list(folder)) {
      for (Path child : children.sorted().toList()) {
        if (Files.isRegularFile(child) && counted.test(child)) {
          stamp.append(
              child + " " + Files.size(child) + " " + Files.getLastModifiedTime(child) + "\n");
        } else if (Files.isDirectory(child)
            && !skipped.test(child)
            && Stream.of("target", "node_modules", ".git").noneMatch(child::endsWith)) {
          stamp.append(stamp(child, skipped, counted));
        }
      }
    }
    return stamp.toString();
  }

  private static boolean has(Path file, String text) throws IOException {
    return Files.exists(file) && Files.readString(file).equals(text);
  }

  private void run(String purpose, Collection<Path> modules, String... arguments)
      throws IOException, InterruptedException, BuildException {
    System.err.println("relais: asking Maven for " + purpose);
    List<String> command =
        new ArrayList<>(
            List.of("./mvnw", "-B", "-q", "-T2", "-Dunchecked", "-Pincremental", "-pl"));
    command.add(
        modules.stream()
            .map(module -> root.relativize(module).toString())
            .collect(Collectors.joining(",")));
    command.addAll(List.of(arguments));
    Process maven =
        new ProcessBuilder(command).directory(root.toFile()).redirectErrorStream(true).start();
    String output = maven.inputReader().readAllAsString();
    if (maven.waitFor() != 0) {
      throw new BuildException(output.strip());
    }
  }
}

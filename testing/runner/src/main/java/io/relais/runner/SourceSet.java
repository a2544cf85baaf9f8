package io.relais.runner;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Incrementally compiles a source folder, with the same result as a clean build. A file is
/// recompiled if its text has changed, or if a declaration that it can reach has changed.
///
/// Owner: the holder of the build's lock.
final class SourceSet {
  /// The format version of the index file, which records what has been compiled. Increase it when
  /// that format or the compiler options change.
  private static final int FORMAT = 2;

  private final Path output;
  private final Path index;
  private final List<Path> classPath;
  private final Collection<CompiledFile> upstream;
  private final String header;
  private final Map<Path, byte[]> sources = new TreeMap<>();
  private final Map<Path, CompiledFile> compiled = new TreeMap<>();

  /// @param libraries the class path: jars, which are assumed never to change, and the output
  ///   folders of other source sets
  /// @param upstream the compiled files ([#files]) of those other source sets
  SourceSet(Path folder, Path output, List<Path> libraries, Collection<CompiledFile> upstream)
      throws IOException {
    this.output = Files.createDirectories(output);
    this.index = Path.of(output + ".index");
    this.classPath = Stream.concat(Stream.of(output), libraries.stream()).toList();
    this.upstream = upstream;
    this.header = FORMAT + " " + Runtime.version() + " " + classPath;
    for (Path source : find(folder, name -> name.endsWith(".java") && !name.startsWith("."))) {
      sources.put(source, Files.readAllBytes(source));
    }
    readIndex();
  }

  static List<Path> find(Path folder, Predicate<String> name) throws IOException {
    if (!Files.exists(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(folder)) {
      return all.filter(file -> name.test(file.getFileName().toString()))
          .filter(Files::isRegularFile)
          .toList();
    }
  }

  private void readIndex() throws IOException {
    List<String> lines = Files.exists(index) ? Files.readAllLines(index) : List.of("");
    if (lines.getFirst().equals(header)) {
      for (int i = 1; i < lines.size(); i += 2) {
        compiled.put(Path.of(lines.get(i)), CompiledFile.parse(lines.get(i + 1)));
      }
    }
    compiled.keySet().retainAll(sources.keySet());
  }

  /// @return the sources that had to be compiled
  Set<Path> update() throws IOException, BuildException {
    Set<Path> batch = new TreeSet<>();
    deleteClassesWithoutSource();
    // The batch only grows, so the loop terminates even if constants depend on each other.
    while (batch.addAll(outdated())) {
      try {
        compile(batch);
      } catch (BuildException failure) {
        // The error can come from a stale class file that refers to a type that has moved. So try
        // again, and also recompile the files that use the batch.
        if (!batch.addAll(usersOf(batch))) {
          throw failure;
        }
        compile(batch);
      }
    }
    return batch;
  }

  private void deleteClassesWithoutSource() throws IOException {
    Set<Path> known = new HashSet<>();
    compiled.values().forEach(file -> known.addAll(classFiles(file)));
    for (Path file : find(output, name -> name.endsWith(".class"))) {
      if (!known.contains(file)) {
        Files.delete(file);
      }
    }
  }

  private List<Path> classFiles(CompiledFile file) {
    return file.classes().stream().map(name -> CompiledFile.classFile(output, name)).toList();
  }

  private List<Path> outdated() {
    var visible = new Signatures(upstream, files());
    List<Path> outdated = new ArrayList<>();
    sources.forEach(
        (source, text) -> {
          CompiledFile file = compiled.get(source);
          if (file == null
              || file.sourceHash() != CompiledFile.hash(text)
              || file.inputsHash() != visible.hashFrom(file.sourceNames())
              || !classFiles(file).stream().allMatch(Files::exists)) {
            outdated.add(source);
          }
        });
    return outdated;
  }

  private void compile(Set<Path> batch) throws IOException, BuildException {
    // If the compiler fails or is killed, it leaves some new class files behind. Mark the batch as
    // outdated first, so that the next build does not mistake those files for the result of the
    // last successful build.
    batch.forEach(source -> compiled.computeIfPresent(source, (_, file) -> file.invalidated()));
    writeIndex();
    for (Path source : batch) {
      CompiledFile before = compiled.get(source);
      if (before != null) {
        for (Path file : classFiles(before)) {
          Files.deleteIfExists(file);
        }
      }
    }
    Map<Path, List<String>> classes = Javac.compile(batch, classPath, output);
    for (Map.Entry<Path, byte[]> source : sources.entrySet()) {
      Path path = source.getKey();
      if (batch.contains(path)) {
        var file =
            CompiledFile.of(source.getValue(), classes.getOrDefault(path, List.of()), output);
        boolean isEdited = file.sourceHash() != CompiledFile.hash(Files.readAllBytes(path));
        compiled.put(path, isEdited ? file.invalidated() : file);
      }
    }
    var visible = new Signatures(upstream, files());
    compiled.replaceAll(
        (source, file) -> batch.contains(source) ? file.compiledWith(visible) : file);
    writeIndex();
  }

  private List<Path> usersOf(Set<Path> batch) {
    Set<String> names = new HashSet<>();
    batch.forEach(source -> names.add(source.getFileName().toString().replace(".java", "")));
    return compiled.entrySet().stream()
        .filter(entry -> !Collections.disjoint(names, entry.getValue().signatureNames()))
        .map(Map.Entry::getKey)
        .toList();
  }

  private void writeIndex() throws IOException {
    List<String> lines = new ArrayList<>(List.of(header));
    compiled.forEach((source, file) -> lines.addAll(List.of(source.toString(), file.toLine())));
    Files.move(Files.write(Path.of(index + ".new"), lines), index, StandardCopyOption.ATOMIC_MOVE);
  }

  Collection<CompiledFile> files() {
    return compiled.values();
  }
}

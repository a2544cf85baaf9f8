package io.relais.lab;

import java.io.IOException;
import java.io.InputStream;
import java.lang.instrument.ClassDefinition;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/// A Java agent that replaces some classes of a node before the node starts, to plant a deliberate
/// bug ([Weakening]). Changing the class path would also work, but would invalidate the JVM's
/// startup cache.
///
/// Limits: only method bodies may differ from the original classes, and lambdas must keep their
/// types.
public final class WeakeningAgent {
  private WeakeningAgent() {}

  static Path writeJar(Path folder) throws IOException {
    var manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Premain-Class", WeakeningAgent.class.getName());
    manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
    String name = WeakeningAgent.class.getName().replace('.', '/') + ".class";
    Path file = folder.resolve("agent.jar");
    try (var jar = new JarOutputStream(Files.newOutputStream(file), manifest);
        InputStream agentClass = WeakeningAgent.class.getResourceAsStream("/" + name)) {
      jar.putNextEntry(new JarEntry(name));
      agentClass.transferTo(jar);
    }
    return file;
  }

  /// @param folder the directory that contains the replacement classes
  public static void premain(String folder, Instrumentation jvm)
      throws IOException, ClassNotFoundException, UnmodifiableClassException {
    Path root = Path.of(folder);
    List<ClassDefinition> classes = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
        String name = root.relativize(file).toString().replace(".class", "").replace('/', '.');
        Class<?> type = Class.forName(name, false, ClassLoader.getSystemClassLoader());
        classes.add(new ClassDefinition(type, Files.readAllBytes(file)));
      }
    }
    jvm.redefineClasses(classes.toArray(ClassDefinition[]::new));
  }
}

package io.relais.systemtests.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/// Compiles the sources in `src/test/resources/programs`, as somebody outside this project would.
public final class PluginJar {
  private PluginJar() {}

  static Path compile(String program, Path folder) throws IOException {
    Path classes = Files.createDirectories(folder.resolve(program));
    Commands.run(
        Path.of(System.getProperty("java.home"), "bin/javac").toString(),
        "-J-XX:TieredStopAtLevel=1",
        "-proc:none",
        "-cp",
        System.getProperty("java.class.path"),
        "-d",
        classes.toString(),
        "src/test/resources/programs/" + program + ".java");
    return classes;
  }

  /// The plugin `odd`, which is compiled once for each JVM.
  ///
  /// @return a folder with its jar
  public static synchronized Path odd(String version) throws IOException {
    Path work = Path.of("target", "plugins-" + ProcessHandle.current().pid());
    Path classes = Files.exists(work.resolve("Odd")) ? work.resolve("Odd") : compile("Odd", work);
    Path folder = Files.createDirectories(work.resolve(version));
    var manifest = new Manifest();
    manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
    manifest.getMainAttributes().putValue("Implementation-Version", version);
    if (!Files.exists(folder.resolve("odd.jar"))) {
      try (var jar =
              new JarOutputStream(Files.newOutputStream(folder.resolve("odd.jar")), manifest);
          Stream<Path> files = Files.walk(classes)) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          jar.putNextEntry(new JarEntry(classes.relativize(file).toString()));
          Files.copy(file, jar);
        }
        jar.putNextEntry(new JarEntry("META-INF/services/io.relais.spi.Plugin"));
        jar.write("odd.Odd".getBytes(UTF_8));
      }
    }
    return folder;
  }
}

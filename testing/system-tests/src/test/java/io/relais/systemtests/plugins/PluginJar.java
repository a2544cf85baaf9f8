package io.relais.systemtests.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;

/// Compiles the sources in `src/test/resources/programs`, as somebody outside this project would.
public final class PluginJar {
  private PluginJar() {}

  static Path compile(String program, Path folder) throws IOException {
    Path classes = Files.createDirectories(folder.resolve(program));
    compile(
        Path.of("src/test/resources/programs", program + ".java"),
        System.getProperty("java.class.path"),
        classes);
    return classes;
  }

  public static void compile(Path source, String classPath, Path classes) {
    var errors = new StringWriter();
    var out = new PrintWriter(errors);
    int code =
        ToolProvider.findFirst("javac")
            .orElseThrow()
            .run(
                out,
                out,
                "-proc:none",
                "-cp",
                classPath,
                "-d",
                classes.toString(),
                source.toString());
    assertThat(code).as("%s", errors).isZero();
  }

  /// Builds the test plugin named `odd` with the given version. Its sources are compiled only once
  /// per JVM.
  ///
  /// @return a folder that contains the plugin's jar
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

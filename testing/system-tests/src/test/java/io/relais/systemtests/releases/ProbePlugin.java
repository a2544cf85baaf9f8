package io.relais.systemtests.releases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;

/// A plugin without extensions. [ProbedNode] installs it because a node exposes plugin metrics only
/// if a plugin is installed.
public final class ProbePlugin implements Plugin {
  @Override
  public String name() {
    return "probe";
  }

  @Override
  public List<Extension> extensions() {
    return List.of();
  }

  /// Writes a jar with this class into the folder.
  static void install(Path folder) throws IOException {
    String file = ProbePlugin.class.getName().replace('.', '/') + ".class";
    Files.createDirectories(folder);
    try (var jar = new JarOutputStream(Files.newOutputStream(folder.resolve("probe.jar")));
        InputStream bytes = requireNonNull(ProbePlugin.class.getResourceAsStream("/" + file))) {
      jar.putNextEntry(new JarEntry(file));
      bytes.transferTo(jar);
      jar.putNextEntry(new JarEntry("META-INF/services/" + Plugin.class.getName()));
      jar.write(ProbePlugin.class.getName().getBytes(UTF_8));
    }
  }
}

package io.relais.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.relais.connectors.directory.Directory;
import io.relais.node.extension.InstalledPlugin;
import io.relais.node.extension.Plugins;
import io.relais.spi.Extension;
import io.relais.spi.Sink;
import io.relais.spi.Source;
import io.relais.testkit.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Checks that the files outside `plugins` mention each built-in plugin where they have to.
@Tag("repository")
class BuiltInPluginsTest {
  private static final String COMPONENT =
      "dist/server/src/main/java/io/relais/server/log/Component.java";
  private static final String STDERR_LOG =
      "dist/server/src/main/java/io/relais/server/log/StderrLog.java";
  private static final String BUILDER =
      "dist/embedded/src/main/java/io/relais/embedded/RelaisBuilder.java";
  private static final String DASHBOARD = "admin/dashboard/src/";

  /// Matches a third-party dependency without a scope. The start of its group ID, such as
  /// `org.mariadb` or `org.apache.kafka`, is taken as the name of its logger.
  private static final Pattern LIBRARY =
      Pattern.compile(
          "<groupId>(?!io\\.relais|org\\.slf4j)((?:org\\.apache|\\w+)\\.\\w+).*\\s+<artifactId>.*\\s+</dependency>");

  private static final Set<String> LIBRARIES_WITHOUT_LOG = Set.of("com.unboundid");

  private final Set<String> omissions = new LinkedHashSet<>();

  @Test
  void each_plugin_is_listed_wherever_it_is_needed() throws IOException {
    List<InstalledPlugin> installed = Plugins.onClassPath().all();

    for (Path module : modules()) {
      String name = module.getFileName().toString();
      Optional<InstalledPlugin> plugin =
          installed.stream().filter(candidate -> candidate.name().equals(name)).findFirst();
      if (plugin.isEmpty()) {
        omissions.add(
            "dist/server/pom.xml lacks the plugin %s, or its META-INF/services lists no plugin of that name"
                .formatted(name));
        continue;
      }
      if (hasLogger(module)) {
        require(COMPONENT, name, "\"plugins." + name + "\"");
      }
      for (Extension extension : plugin.get().extensions()) {
        checkExtension(module, name, extension);
      }
    }

    assertThat(omissions).isEmpty();
  }

  private static List<Path> modules() throws IOException {
    try (Stream<Path> folders = Files.list(Commands.inRepository("plugins"))) {
      return folders.filter(folder -> Files.exists(folder.resolve("pom.xml"))).sorted().toList();
    }
  }

  private static boolean hasLogger(Path module) throws IOException {
    try (Stream<Path> files = Files.walk(module.resolve("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        if (Files.readString(file).contains("LoggerFactory")) {
          return true;
        }
      }
      return false;
    }
  }

  private void checkExtension(Path module, String plugin, Extension extension) throws IOException {
    boolean isSink = Sink.Settings.class.isAssignableFrom(extension.settings());
    boolean isSource = Source.Settings.class.isAssignableFrom(extension.settings());
    boolean isDirectory = Directory.Settings.class.isAssignableFrom(extension.settings());
    String key = " " + extension.name() + ": ";
    if (isSink || isSource || isDirectory) {
      require(BUILDER, plugin, "Map.entry(\"%s\", \"%s\")".formatted(extension.name(), plugin));
      for (String library : loggingLibraries(module)) {
        require(STDERR_LOG, plugin, "\"" + library + "\"");
      }
    }
    if (isSink || isSource) {
      require(DASHBOARD + "pages/connector.tsx", plugin, key);
    }
    if (isSource) {
      require(DASHBOARD + "pages/telemetry/sources.tsx", plugin, key);
    }
    if (isDirectory) {
      for (String language : List.of("en", "es", "fr")) {
        require(DASHBOARD + "text/" + language + "/access.ts", plugin, key);
      }
    }
  }

  private static List<String> loggingLibraries(Path module) throws IOException {
    return LIBRARY
        .matcher(Files.readString(module.resolve("pom.xml")))
        .results()
        .map(found -> found.group(1))
        .filter(library -> !LIBRARIES_WITHOUT_LOG.contains(library))
        .toList();
  }

  private void require(String file, String plugin, String entry) throws IOException {
    if (!Files.readString(Commands.inRepository(file)).contains(entry)) {
      omissions.add("%s lacks the plugin %s: add `%s`".formatted(file, plugin, entry.strip()));
    }
  }
}

package io.relais.node.extension;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.relais.spi.Plugin;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.net.URLConnection;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Loads the plugins in a folder. Each jar, and each subfolder of jars, gets its own class loader.
/// Plugins see only the [#SHARED] packages of Relais, so their libraries cannot clash with those of
/// Relais.
final class PluginFolder {
  private static final Logger LOG = LoggerFactory.getLogger(PluginFolder.class);
  private static final List<String> SHARED =
      List.of("io.relais.spi.", "org.jspecify.annotations.", "org.slf4j.");

  private PluginFolder() {}

  /// @throws IOException with a message that names the file at fault
  static List<InstalledPlugin> load(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      throw new IOException(folder.toAbsolutePath().normalize() + " is not a folder");
    }
    List<InstalledPlugin> all = new ArrayList<>();
    for (Path entry : visible(folder)) {
      List<Path> jars =
          (Files.isDirectory(entry) ? visible(entry) : List.of(entry))
              .stream().filter(PluginFolder::isJar).toList();
      if (!jars.isEmpty()) {
        all.addAll(load(entry, jars));
      }
    }
    return all;
  }

  private static List<Path> visible(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> !file.getFileName().toString().matches("\\..*|lost\\+found"))
          .sorted()
          .toList();
    } catch (AccessDeniedException e) {
      throw new IOException(folder + " is not readable by this user", e);
    }
  }

  private static boolean isJar(Path file) {
    return file.toString().toLowerCase(Locale.ROOT).endsWith(".jar");
  }

  private static List<InstalledPlugin> load(Path entry, List<Path> jars) throws IOException {
    var digest = new CRC32C();
    List<URL> urls = new ArrayList<>();
    for (Path jar : jars) {
      try (var unused = new JarFile(jar.toFile());
          InputStream in = new CheckedInputStream(Files.newInputStream(jar), digest)) {
        in.transferTo(OutputStream.nullOutputStream());
      } catch (IOException e) {
        throw new IOException(
            "%s is not a complete, readable jar: %s".formatted(jar, e.getMessage()), e);
      }
      urls.add(jar.toUri().toURL());
    }
    var loader =
        new URLClassLoader(
            entry.getFileName().toString(), urls.toArray(URL[]::new), new SharedClasses());
    List<InstalledPlugin> found = new ArrayList<>();
    try {
      registerDrivers(loader);
      for (Plugin instance : ServiceLoader.load(Plugin.class, loader)) {
        InstalledPlugin plugin =
            InstalledPlugin.of(instance, entry, Long.toHexString(digest.getValue()));
        for (var extension : plugin.extensions()) {
          // fail now, while loading, if the settings refer to a missing class
          var unused = extension.settings().getRecordComponents();
        }
        found.add(plugin);
      }
    } catch (ServiceConfigurationError | LinkageError | RuntimeException e) {
      loader.close();
      throw new IOException(
          "%s: %s%s"
              .formatted(entry, e, e.getCause() == null ? "" : ", because of " + e.getCause()),
          e);
    }
    if (found.isEmpty()) {
      loader.close();
      throw new IOException(
          "%s declares no plugin in META-INF/services/%s. If it is a library, put it in a subfolder together with its plugin"
              .formatted(entry, Plugin.class.getName()));
    }
    return found;
  }

  /// Registers the plugin's JDBC drivers, because `DriverManager` searches for drivers only once,
  /// with the class loader of its first caller.
  private static void registerDrivers(URLClassLoader loader) throws IOException {
    for (URL list : Collections.list(loader.findResources("META-INF/services/java.sql.Driver"))) {
      URLConnection file = list.openConnection();
      file.setUseCaches(false); // otherwise the jar stays open
      try (InputStream in = file.getInputStream()) {
        for (String name :
            new String(in.readAllBytes(), UTF_8)
                .replaceAll("#.*", "")
                .lines()
                .filter(line -> !line.isBlank())
                .toList()) {
          Class.forName(name.strip(), true, loader);
        }
      } catch (ClassNotFoundException | LinkageError e) {
        // not fatal, because the plugin may not need this driver
        LOG.warn("A JDBC driver in {} cannot be loaded: {}", loader.getName(), e.toString());
      }
    }
  }

  /// A class loader that exposes only the JDK and the [#SHARED] packages.
  private static final class SharedClasses extends ClassLoader {
    SharedClasses() {
      super("relais-spi", getPlatformClassLoader());
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (SHARED.stream().noneMatch(name::startsWith)) {
        throw new ClassNotFoundException(name);
      }
      return Plugin.class.getClassLoader().loadClass(name);
    }
  }
}

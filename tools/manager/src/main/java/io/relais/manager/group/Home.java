package io.relais.manager.group;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/// The manager's folders.
///
/// @param state the folder for the definitions and secrets of the managed brokers, which only its
///   owner can read
/// @param cache the folder for packages
public record Home(Path state, Path cache) {
  public Home {
    state = state.toAbsolutePath().normalize();
    cache = cache.toAbsolutePath().normalize();
  }

  /// Returns the platform's default folders. `RELAIS_MANAGER_HOME` overrides the state folder.
  public static Home of(Map<String, String> environment) {
    BiFunction<String, Path, Path> fromEnvironment =
        (name, fallback) ->
            environment.getOrDefault(name, "").isEmpty()
                ? fallback
                : Path.of(environment.get(name));
    Path user = fromEnvironment.apply("HOME", Path.of(System.getProperty("user.home")));
    boolean isMac = System.getProperty("os.name").startsWith("Mac");
    Path configuration =
        fromEnvironment.apply(
            "XDG_CONFIG_HOME", user.resolve(isMac ? "Library/Application Support" : ".config"));
    return new Home(
        fromEnvironment.apply("RELAIS_MANAGER_HOME", configuration.resolve("relais/manager")),
        fromEnvironment
            .apply("XDG_CACHE_HOME", user.resolve(isMac ? "Library/Caches" : ".cache"))
            .resolve("relais"));
  }

  /// Returns the files of each managed broker, sorted by the broker's name.
  public List<GroupFiles> groups() throws IOException {
    return list(state).stream()
        .map(file -> file.getFileName().toString())
        .filter(name -> name.matches(GroupFiles.NAME + "\\.yaml"))
        .map(name -> new GroupFiles(this, name.replace(".yaml", "")))
        .toList();
  }

  public static List<Path> list(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> all = Files.list(folder)) {
      return all.sorted().toList();
    }
  }

  public static Path createPrivate(Path folder) throws IOException {
    return Files.createDirectories(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  /// Creates a file that only its owner can access, unless the file exists.
  public static Path touch(Path file) throws IOException {
    Files.newByteChannel(
            file,
            Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")))
        .close();
    return file;
  }

  /// Deletes a folder with its contents. Does not follow links.
  public static void delete(Path folder) throws IOException {
    if (Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)) {
      for (Path inside : list(folder)) {
        delete(inside);
      }
    }
    Files.deleteIfExists(folder);
  }
}

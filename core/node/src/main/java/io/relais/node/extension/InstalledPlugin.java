package io.relais.node.extension;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A plugin that a node has found.
///
/// @param plugin null: it stands for the program that embeds the node
/// @param version from its manifest; null: that has none
/// @param file its jar or folder; null: it is on the class path
/// @param digest of its jars, to compare nodes; empty on the class path
/// @param isBuiltIn whether it is a part of Relais, and so needs no [PluginGuard]
public record InstalledPlugin(
    @Nullable Plugin plugin,
    String name,
    @Nullable String version,
    @Nullable Path file,
    String digest,
    boolean isBuiltIn,
    ClassLoader loader,
    List<Extension> extensions) {
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,63}");

  public InstalledPlugin(
      String name,
      @Nullable String version,
      @Nullable Path file,
      String digest,
      boolean isBuiltIn,
      ClassLoader loader,
      List<Extension> extensions) {
    this(null, name, version, file, digest, isBuiltIn, loader, extensions);
  }

  /// @throws IllegalArgumentException if a name is invalid
  static InstalledPlugin of(Plugin plugin, @Nullable Path file, String digest) {
    Class<?> type = plugin.getClass();
    String name = plugin.name();
    requireName(type.getName(), name);
    List<Extension> extensions = List.copyOf(plugin.extensions());
    extensions.forEach(extension -> requireName("An extension of " + name, extension.name()));
    boolean isBuiltIn =
        file == null && type.getName().matches("io\\.relais\\.(plugins|features|admin)\\..*");
    return new InstalledPlugin(
        plugin,
        name,
        type.getPackage().getImplementationVersion(),
        file,
        digest,
        isBuiltIn,
        type.getClassLoader(),
        extensions);
  }

  private static void requireName(String owner, @Nullable String name) {
    if (name == null || !NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "%s has the name '%s'; use 1 to 64 lower-case letters, digits and -"
              .formatted(owner, name));
    }
  }
}

package io.relais.node.extension;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// A plugin that a node has found.
///
/// @param plugin the plugin, or null if this record represents the program that embeds the node
/// @param version the version from the plugin's manifest, or null if the manifest has none
/// @param file the plugin's jar or folder, or null if the plugin is on the class path
/// @param digest a checksum of the plugin's jars, for comparing nodes; empty if the plugin is on
///   the class path
/// @param isBuiltIn whether the plugin is part of Relais, and so needs no [PluginGuard]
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

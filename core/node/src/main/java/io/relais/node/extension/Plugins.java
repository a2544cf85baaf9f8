package io.relais.node.extension;

import io.relais.spi.Extension;
import io.relais.spi.Plugin;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/// The plugins of a node, by name.
///
/// Owner: immutable.
public final class Plugins {
  public static final Plugins NONE = new Plugins(List.of());

  private final List<InstalledPlugin> all;

  private Plugins(List<InstalledPlugin> all) {
    this.all = all;
  }

  /// Returns the plugins that the class loader of Relais finds.
  ///
  /// @throws IllegalArgumentException if two plugins, or two extensions of the same kind, have the
  ///   same name
  public static Plugins onClassPath() {
    Plugins found = NONE;
    for (Plugin plugin : ServiceLoader.load(Plugin.class, Plugins.class.getClassLoader())) {
      found = found.with(plugin);
    }
    return found;
  }

  /// @throws IllegalArgumentException if the name of the plugin, or of one of its extensions, is
  ///   already in use
  public Plugins with(Plugin plugin) {
    return with(InstalledPlugin.of(plugin, null, ""));
  }

  /// Adds the plugins in a folder. See [PluginFolder].
  ///
  /// @throws IOException with a message that names the file at fault
  /// @throws IllegalArgumentException if two plugins, or two extensions of the same kind, have the
  ///   same name
  public Plugins withFolder(Path folder) throws IOException {
    Plugins found = this;
    for (InstalledPlugin plugin : PluginFolder.load(folder)) {
      found = found.with(plugin);
    }
    return found;
  }

  private Plugins with(InstalledPlugin added) {
    for (InstalledPlugin other : all) {
      if (other.name().equals(added.name())) {
        throw new IllegalArgumentException(
            "there are two plugins named '%s' (%s and %s); remove one"
                .formatted(added.name(), place(other), place(added)));
      }
    }
    var next =
        new Plugins(
            Stream.concat(all.stream(), Stream.of(added))
                .sorted(Comparator.comparing(InstalledPlugin::name))
                .toList());
    for (Extension extension : added.extensions()) {
      ExtensionKind kind = ExtensionKind.of(extension);
      if (kind == ExtensionKind.OTHER && !added.isBuiltIn()) {
        throw new IllegalArgumentException(
            "%s of the plugin %s must implement the Settings interface of Sink, Source, Authenticator, Authorizer or Interceptor"
                .formatted(extension.settings().getName(), added.name()));
      }
      if (kind != ExtensionKind.OTHER
          && next.extensions(kind.settings).stream()
                  .filter(other -> other.name().equals(extension.name()))
                  .count()
              > 1) {
        throw new IllegalArgumentException(
            "the plugin %s offers a %s named '%s', but that name is already in use"
                .formatted(added.name(), kind.word(), extension.name()));
      }
    }
    return next;
  }

  private static String place(InstalledPlugin plugin) {
    return plugin.file() == null ? "on the class path" : plugin.file().toString();
  }

  public List<InstalledPlugin> all() {
    return all;
  }

  /// Returns the extensions whose settings record implements the interface `point`.
  public List<Extension> extensions(Class<?> point) {
    return all.stream()
        .flatMap(plugin -> plugin.extensions().stream())
        .filter(extension -> point.isAssignableFrom(extension.settings()))
        .toList();
  }

  /// Returns the plugin that provides this settings class.
  public InstalledPlugin ownerOf(Class<?> settings) {
    return all.stream()
        .filter(
            plugin ->
                plugin.extensions().stream()
                    .anyMatch(extension -> extension.settings() == settings))
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("No plugin offers " + settings));
  }

  /// Creates the extension that implements the interface `point`. The extension must have no
  /// settings.
  ///
  /// @param missing the error message to use if there is no such extension
  public <T> T require(Class<T> point, String missing) throws IOException {
    List<Extension> found = extensions(point);
    if (found.isEmpty()) {
      throw new IOException(missing);
    }
    try {
      return point.cast(found.getFirst().settings().getConstructor().newInstance());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Cannot create " + found.getFirst(), e);
    }
  }
}

package io.relais.admin.endpoints;

import io.relais.api.Items;
import io.relais.api.Plugin;
import io.relais.api.PluginExtension;
import io.relais.api.Role;
import io.relais.node.Node;
import io.relais.node.config.Configuration;
import io.relais.node.extension.ExtensionKind;
import io.relais.node.extension.InstalledPlugin;
import io.relais.node.extension.PluginGuard;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rules.LastError;
import io.relais.spi.Extension;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The endpoint that lists plugins.
public final class PluginEndpoints {
  private final Node node;

  public PluginEndpoints(Node node) {
    this.node = node;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/plugins", Role.VIEWER, "List plugins, with their settings and failures")
        .givesPageOf(Plugin.class)
        .of(NodeScope.listed(Plugin.class))
        .handler(call -> new Items<>(all(), null));
  }

  private List<Plugin> all() {
    Map<String, PluginGuard> guards = new TreeMap<>(node.plugins().guards());
    List<Plugin> all = new ArrayList<>();
    for (InstalledPlugin plugin : node.plugins().plugins().all()) {
      all.add(toApi(plugin, guards.remove(plugin.name())));
    }
    guards.forEach(
        (name, guard) ->
            all.add(
                toApi(
                    new InstalledPlugin(
                        name, null, null, "", false, getClass().getClassLoader(), List.of()),
                    guard)));
    return all;
  }

  private Plugin toApi(InstalledPlugin plugin, @Nullable PluginGuard guard) {
    LastError last = guard == null ? null : guard.lastError();
    return new Plugin(
        plugin.name(),
        plugin.isBuiltIn() ? node.options().version() : plugin.version(),
        plugin.isBuiltIn(),
        plugin.file() == null ? null : plugin.file().getFileName().toString(),
        plugin.extensions().stream().map(this::toApi).toList(),
        guard == null ? 0 : guard.failures(),
        guard == null ? 0 : guard.timeouts(),
        last == null ? null : last.message(),
        last == null ? null : last.at(),
        node.broker().administration().store().node());
  }

  private PluginExtension toApi(Extension extension) {
    ExtensionKind kind = ExtensionKind.of(extension);
    return new PluginExtension(
        kind.word(),
        extension.name(),
        extension.title(),
        isConfigured(kind, extension.name()),
        node.schema().keysOf(extension));
  }

  private @Nullable Boolean isConfigured(ExtensionKind kind, String name) {
    Configuration now = node.configuration();
    return switch (kind) {
      case SINK ->
          now.telemetry().sinks().values().stream().anyMatch(sink -> sink.type().equals(name));
      case SOURCE ->
          now.telemetry().sources().values().stream()
              .anyMatch(source -> source.type().equals(name));
      case AUTHENTICATOR -> now.authentication().authenticators().containsKey(name);
      case AUTHORIZER -> now.authorization().authorizers().containsKey(name);
      case INTERCEPTOR -> now.interceptors().byName().containsKey(name);
      case OTHER -> null;
    };
  }
}

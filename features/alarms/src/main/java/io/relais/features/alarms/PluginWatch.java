package io.relais.features.alarms;

import io.relais.node.extension.InstalledPlugin;
import io.relais.node.extension.PluginGuard;
import io.relais.node.extension.RunningPlugins;
import io.relais.node.feature.Meters;
import io.relais.rest.NodeRpc;
import io.relais.rules.LastError;
import io.relais.runtime.Threads;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Provides the metrics of plugins, and raises an alarm if a plugin fails or if nodes have
/// different plugins.
///
/// Owner: the `relais-alarms` thread, which must not block on other nodes.
final class PluginWatch {
  private static final Duration FAILURE_SHOWN = Duration.ofMinutes(1);
  private static final int SECONDS_BETWEEN_COMPARISONS = 10;

  private final RunningPlugins plugins;
  private final Alarms alarms;
  private final String localPlugins;
  private final NodeRpc.Question<Boolean, String> installed;
  private volatile @Nullable String difference;
  private long seconds;

  PluginWatch(RunningPlugins plugins, NodeRpc nodes, Alarms alarms) {
    this.plugins = plugins;
    this.alarms = alarms;
    this.localPlugins =
        plugins.plugins().all().stream()
            .filter(plugin -> !plugin.isBuiltIn())
            .map(PluginWatch::describe)
            .collect(Collectors.joining(", "));
    this.installed = nodes.define("plugins", Boolean.class, String.class, unused -> localPlugins);
  }

  void measure(Meters all) {
    for (PluginGuard guard : plugins.guards().values()) {
      Meters meters = all.of("plugin", guard.name());
      meters.counter("failures", "Plugin calls that threw an exception", guard.failures());
      meters.counter("timeouts", "Plugin calls that timed out", guard.timeouts());
    }
  }

  private static String describe(InstalledPlugin plugin) {
    return plugin.name()
        + (plugin.version() == null ? "" : " " + plugin.version())
        + (plugin.digest().isEmpty() ? "" : " (checksum " + plugin.digest() + ")");
  }

  void check(Instant now) {
    for (PluginGuard guard : plugins.guards().values()) {
      LastError last = guard.lastError();
      String problem =
          last != null && last.at().plus(FAILURE_SHOWN).isAfter(now) ? last.message() : null;
      alarms.report(NodeAlarm.PLUGIN_FAILING.kind, guard.name(), problem);
    }
    // Only a node with plugins compares its plugins with those of the other nodes. That is enough,
    // because in any mismatch at least one node has plugins.
    if (!localPlugins.isEmpty() && seconds++ % SECONDS_BETWEEN_COMPARISONS == 0) {
      Threads.light().name("relais-plugin-comparison").start(this::compare);
    }
    alarms.report(NodeAlarm.CONFIGURATION_DIFFERS.kind, "plugins", difference);
  }

  private void compare() {
    difference =
        installed.askOthers(true, NodeRpc.LONG_TIMEOUT).byNode().entrySet().stream()
            .filter(other -> !other.getValue().equals(localPlugins))
            .map(
                other ->
                    "this node has the plugins %s, but %s has %s; install the same jars on all nodes"
                        .formatted(
                            localPlugins,
                            other.getKey(),
                            other.getValue().isEmpty() ? "none" : other.getValue()))
            .findFirst()
            .orElse(null);
  }
}

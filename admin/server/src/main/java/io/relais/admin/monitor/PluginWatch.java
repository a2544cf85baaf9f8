package io.relais.admin.monitor;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.relais.admin.rest.NodeRpc;
import io.relais.api.Overview;
import io.relais.node.extension.InstalledPlugin;
import io.relais.node.extension.PluginGuard;
import io.relais.node.extension.RunningPlugins;
import io.relais.telemetry.LastError;
import java.time.Duration;
import java.time.Instant;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The metrics and alarms of plugins: one that fails, and nodes that have different ones.
///
/// Owner: the thread of [MetricsSampler], which must not wait for other nodes.
public final class PluginWatch implements MetricsSampler.Watcher {
  private static final Duration FAILURE_SHOWN = Duration.ofMinutes(1);
  private static final int SECONDS_BETWEEN_COMPARISONS = 10;

  private final RunningPlugins plugins;
  private final Alarms alarms;
  private final String own;
  private final NodeRpc.Question<Boolean, String> installed;
  private volatile @Nullable String difference;
  private long seconds;

  public PluginWatch(RunningPlugins plugins, NodeRpc nodes, Alarms alarms, MeterRegistry registry) {
    this.plugins = plugins;
    this.alarms = alarms;
    this.own =
        plugins.plugins().all().stream()
            .filter(one -> !one.isBuiltIn())
            .map(PluginWatch::describe)
            .collect(Collectors.joining(", "));
    this.installed = nodes.define("plugins", Boolean.class, String.class, _ -> own);
    for (PluginGuard guard : plugins.guards().values()) {
      FunctionCounter.builder("relais.plugin.failures", guard, PluginGuard::failures)
          .description("Calls of a plugin that have thrown an exception")
          .tags("plugin", guard.name())
          .register(registry);
      FunctionCounter.builder("relais.plugin.timeouts", guard, PluginGuard::timeouts)
          .description("Calls that a plugin has not answered in time")
          .tags("plugin", guard.name())
          .register(registry);
    }
  }

  private static String describe(InstalledPlugin plugin) {
    return plugin.name()
        + (plugin.version() == null ? "" : " " + plugin.version())
        + (plugin.digest().isEmpty() ? "" : " (checksum " + plugin.digest() + ")");
  }

  @Override
  public void look(Overview now) {
    for (PluginGuard guard : plugins.guards().values()) {
      LastError last = guard.lastError();
      String problem =
          last != null && last.at().plus(FAILURE_SHOWN).isAfter(Instant.now())
              ? last.message()
              : null;
      see(AlarmName.PLUGIN_FAILING, guard.name(), problem);
    }
    // A node without plugins need not ask: the one that has some raises the alarm.
    if (!own.isEmpty() && seconds++ % SECONDS_BETWEEN_COMPARISONS == 0) {
      Thread.ofVirtual().name("relais-plugin-comparison").start(this::compare);
    }
    see(AlarmName.CONFIGURATION_DIFFERS, "plugins", difference);
  }

  private void see(AlarmName name, String subject, @Nullable String problem) {
    alarms.see(
        name, subject, problem != null, problem == null, 0, 1, () -> String.valueOf(problem));
  }

  private void compare() {
    difference =
        installed.askOthers(true, NodeRpc.PATIENTLY).byNode().entrySet().stream()
            .filter(other -> !other.getValue().equals(own))
            .map(
                other ->
                    "this node has the plugins %s, but %s has %s; give all nodes the same jars"
                        .formatted(
                            own,
                            other.getKey(),
                            other.getValue().isEmpty() ? "none" : other.getValue()))
            .findFirst()
            .orElse(null);
  }
}

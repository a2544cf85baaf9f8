package io.relais.features.telemetry.rule;

import io.relais.api.Json;
import io.relais.cluster.Store;
import io.relais.features.telemetry.database.Databases;
import io.relais.features.telemetry.database.WriteResult;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.node.context.ApiParts;
import io.relais.rest.Call;
import io.relais.rest.QuorumCheck;
import io.relais.runtime.problem.ApiException;
import io.relais.spi.Units;
import io.relais.telemetry.history.Column;
import io.relais.telemetry.history.Measurement;
import io.relais.telemetry.history.QueryException;
import io.relais.telemetry.rule.Rule;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Implements [Databases] with data rules. A database is a rule with `database: true`, which gets
/// its points from InfluxDB clients instead of from MQTT messages.
public record RuleDatabases(
    Telemetry telemetry, Store store, RuleChangeEndpoints rules, ApiParts api)
    implements Databases {
  @Override
  public List<String> names() {
    return telemetry.settings().rules().stream()
        .filter(Rule::isDatabase)
        .map(Rule::name)
        .sorted()
        .toList();
  }

  @Override
  public boolean exists(String name) {
    if (store.isShared() && !names().contains(name)) {
      api.configuration().refresh();
    }
    return names().contains(name);
  }

  @Override
  public Duration retention(String name) {
    return Duration.ofMillis(telemetry.history().keptPointsMillis(name));
  }

  @Override
  public void create(Call call, String name, Duration retention) throws InterruptedException {
    QuorumCheck.require(store);
    requireFinalized(telemetry);
    // Prevent other configuration changes between the checks and the creation of the rule.
    synchronized (api.configuration()) {
      if (exists(name)) {
        return;
      }
      requireUnused(name);
      rules.put(
          call,
          name,
          Json.MAPPER
              .createObjectNode()
              .put("database", true)
              .put("retention", Units.duration(retention)));
    }
    api.catchUp().awaitOthers();
  }

  private void requireUnused(String name) {
    for (Rule rule : telemetry.settings().rules()) {
      if (rule.name().equalsIgnoreCase(name)) {
        throw new QueryException(
            "the name is in use by the %s '%s'; choose another name"
                .formatted(rule.isDatabase() ? "database" : "data rule", rule.name()));
      }
    }
    try {
      for (Measurement stored : telemetry.queries().measurements()) {
        if (stored.name().equalsIgnoreCase(name)
            && stored.columns(Column.Kind.TAG).stream()
                .noneMatch(tag -> tag.name().equals(Rule.MEASUREMENT_TAG))) {
          throw new QueryException(
              "the history still has the points of a deleted data rule '%s'; delete them, or choose another name"
                  .formatted(stored.name()));
        }
      }
    } catch (IOException e) {
      throw ApiException.unavailable("the history is unavailable: " + e.getMessage());
    }
  }

  @Override
  public WriteResult write(String name, InputStream lines, long bytes, long unitNanos)
      throws IOException, InterruptedException {
    requireFinalized(telemetry);
    QuorumCheck.require(store);
    return telemetry.write(name, lines, bytes, unitNanos);
  }

  public static void requireFinalized(Telemetry telemetry) {
    if (!telemetry.hasDatabases()) {
      throw ApiException.unavailable(
          "Databases need the upgrade of the cluster to be finalized; run relais ctl cluster finalize");
    }
  }

  @Override
  public @Nullable String catchUp(String name) throws InterruptedException {
    return telemetry.catchUp(name);
  }
}

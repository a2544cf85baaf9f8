package io.relais.features.telemetry.rule;

import static java.util.Objects.requireNonNull;

import io.relais.api.Json;
import io.relais.cluster.Store;
import io.relais.features.telemetry.database.Databases;
import io.relais.features.telemetry.database.WriteResult;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.node.context.ApiParts;
import io.relais.rest.Call;
import io.relais.rest.QuorumCheck;
import io.relais.rules.history.Column;
import io.relais.rules.history.Deletion;
import io.relais.rules.history.Measurement;
import io.relais.rules.history.QueryException;
import io.relais.rules.rule.Rule;
import io.relais.runtime.problem.ApiException;
import io.relais.spi.Units;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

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
  public String retentionPolicy(String name) {
    return telemetry.settings().rules().stream()
        .filter(rule -> rule.name().equals(name))
        .flatMap(rule -> Stream.ofNullable(rule.retentionPolicy()))
        .findAny()
        .orElse(Rule.DEFAULT_RETENTION_POLICY);
  }

  @Override
  public @Nullable String writeProblem() {
    if (!store.hasQuorum()) {
      return "this node cannot reach a majority of its cluster";
    }
    return telemetry.history().hasRoomFor(0) ? null : "the disk is nearly full";
  }

  @Override
  public void create(Call call, String name, Duration retention, String retentionPolicy)
      throws InterruptedException {
    QuorumCheck.require(store);
    requireFinalized(telemetry);
    // Prevent other configuration changes between the checks and the creation of the rule.
    synchronized (api.configuration()) {
      if (exists(name)) {
        return;
      }
      requireUnused(name);
      ObjectNode rule =
          Json.MAPPER
              .createObjectNode()
              .put("database", true)
              .put("retention", Units.duration(retention));
      if (!retentionPolicy.equals(Rule.DEFAULT_RETENTION_POLICY)) {
        rule.put("retention-policy", retentionPolicy);
      }
      rules.put(call, name, rule);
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

  @Override
  public @Nullable String prepareDeletion(String name) throws IOException, InterruptedException {
    QuorumCheck.require(store);
    String lag = telemetry.prepareDeletion(name);
    if (lag == null) {
      return null;
    }
    if (!telemetry.isHistoryPaused()
        || telemetry.freshness().warning(name::equals, List.of()) != null) {
      throw new QueryException("nothing was deleted; try again later. " + lag);
    }
    return "the history is paused, so series that have only waiting points may remain; repeat the statement when the history has resumed";
  }

  @Override
  public void delete(Call call, String name, List<Deletion> deletions, String query)
      throws IOException, InterruptedException {
    requireFinalized(telemetry);
    for (Deletion deletion : deletions) {
      if (!deletion.isOfWholeSeries()) {
        requireWholeSummaries(name, deletion);
      }
    }
    // The note comes first, because a deletion that times out is still carried out.
    api.audit().note(call, Map.of("database", name, "query", query), null);
    telemetry.delete(name, deletions);
  }

  private void requireWholeSummaries(String name, Deletion deletion) throws IOException {
    Deletion.Extent extent =
        requireNonNull(telemetry.history().corrections()).preview(name, deletion);
    if (extent.fromMillis() < deletion.fromMillis()
        || extent.belowMillis() > deletion.belowMillis()) {
      throw new QueryException(
          "the time range ends within a 15-minute summary, which cannot be deleted in part; to delete that summary too, write time >= '%s' AND time < '%s'"
              .formatted(
                  Instant.ofEpochMilli(extent.fromMillis()),
                  Instant.ofEpochMilli(extent.belowMillis())));
    }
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

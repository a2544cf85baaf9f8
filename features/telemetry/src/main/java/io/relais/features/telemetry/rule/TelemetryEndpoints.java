package io.relais.features.telemetry.rule;

import static java.util.Objects.requireNonNull;

import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.SinkCheck;
import io.relais.api.TelemetryRule;
import io.relais.api.TelemetrySink;
import io.relais.api.UnreadMessage;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.features.telemetry.service.Telemetry;
import io.relais.features.telemetry.stream.RuleStatus;
import io.relais.features.telemetry.stream.SinkStatus;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.feature.FailureEndpoints;
import io.relais.node.feature.Probe;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.rules.LastError;
import io.relais.rules.history.Growth;
import io.relais.rules.rule.NamedFilter;
import io.relais.rules.rule.Rule;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The REST endpoints that show the status of data rules and sinks. In a cluster, the leader
/// responds, because it writes to all sinks. The exception is the history: each node has its own
/// copy, and reports its status.
public record TelemetryEndpoints(
    Telemetry telemetry,
    Store store,
    RunningConfiguration configuration,
    AuditLog audit,
    Clock clock) {

  public void addTo(Operations operations) {
    NodeScope leader = NodeScope.leader(store);
    operations
        .get("/api/v1/rules", Role.VIEWER, "List data rules with their counters")
        .query("name", String.class, "Only the rule with this name")
        .query("topic", String.class, "Only rules that read this topic")
        .givesPageOf(TelemetryRule.class)
        .of(leader)
        .handler(this::rules);
    operations
        .get(
            "/api/v1/rules/{name}/failures",
            Role.OPERATOR,
            "List the last five messages that a data rule could not read")
        .givesPageOf(UnreadMessage.class)
        .of(leader)
        .handler(this::failures);
    operations
        .get(
            "/api/v1/sinks",
            Role.VIEWER,
            "List the history and the other sinks with their counters")
        .givesPageOf(TelemetrySink.class)
        .of(NodeScope.listed(TelemetrySink.class, (all, unused) -> mergeSinks(all)))
        .handler(unused -> sinks());
    operations
        .post(
            "/api/v1/sinks/{name}/test",
            Role.OPERATOR,
            "Check the address and credentials of a sink, without writing a point")
        .readOnly()
        .gives(SinkCheck.class)
        .of(leader)
        .handler(this::test);
    new FailureEndpoints("sink", leader, telemetry::failures).addTo(operations, audit);
  }

  private Items<TelemetrySink> sinks() {
    telemetry.flushAll(unused -> true);
    return new Items<>(telemetry.sinks().stream().map(this::describe).toList(), null);
  }

  private Items<TelemetryRule> rules(Call call) {
    telemetry.flushAll(unused -> true);
    var all = new TreeMap<String, RuleStatus>();
    telemetry.rules().forEach(status -> all.put(status.rule().name(), status));
    String name = call.query("name");
    String topic = call.query("topic");
    all.values()
        .removeIf(
            status ->
                (name != null && !status.rule().name().equals(name))
                    || (topic != null && !NamedFilter.of(status.rule()).matches(topic)));
    return Pages.of(all.navigableKeySet(), call, key -> describe(requireNonNull(all.get(key))));
  }

  private TelemetryRule describe(RuleStatus status) {
    String name = status.rule().name();
    LastError error = status.errors().last();
    return new TelemetryRule(
        name,
        RuleDefinitions.of(status.rule()),
        configuration.setElsewhere("telemetry.rules." + name),
        status.received(),
        status.written(),
        status.failed(),
        status.backlog(),
        status.backlogBytes(),
        status.lost(),
        status.errors().counts(),
        error == null ? null : error.message(),
        error == null ? null : error.at(),
        status.errors().lastDrop(),
        telemetry.problem(name),
        status.rule().republish() == null ? null : status.republished());
  }

  private Items<UnreadMessage> failures(Call call) {
    String name = call.path("name");
    telemetry.flushAll(name::equals);
    RuleStatus rule =
        telemetry.rules().stream()
            .filter(status -> status.rule().name().equals(name))
            .findFirst()
            .orElseThrow(() -> ApiException.notFound("There is no data rule '" + name + "'"));
    return FailureEndpoints.toApi(rule.errors().unread());
  }

  private TelemetrySink describe(SinkStatus status) {
    LastError error = status.lastError();
    Growth growth = status.name().equals(Rule.HISTORY) ? telemetry.history().growth() : null;
    Duration untilFull = growth == null ? null : growth.untilFull();
    return new TelemetrySink(
        status.name(),
        status.type(),
        status.address(),
        configuration.setElsewhere("telemetry.sinks." + status.name()),
        status.rules(),
        status.failing(),
        status.received(),
        status.written(),
        status.rejected(),
        status.backlog(),
        status.lost(),
        error == null ? null : error.message(),
        error == null ? null : error.at(),
        store.node(),
        growth == null ? null : growth.bytes(),
        growth == null ? null : growth.bytesPerDay(),
        untilFull == null ? null : clock.instant().plus(untilFull).truncatedTo(ChronoUnit.SECONDS));
  }

  /// Merges the sink statuses from all nodes. The result lists the history once per node, and every
  /// other sink once, preferably as the leader reports it.
  private List<TelemetrySink> mergeSinks(List<TelemetrySink> all) {
    ClusterView cluster = store.cluster();
    String leader = cluster == null ? null : cluster.leader();
    Map<String, TelemetrySink> chosen = new TreeMap<>();
    for (TelemetrySink sink : all) {
      chosen.merge(
          sink.name().equals(Rule.HISTORY) ? " " + sink.node() : sink.name(),
          sink,
          (first, next) -> next.node().equals(leader) ? next : first);
    }
    return List.copyOf(chosen.values());
  }

  private SinkCheck test(Call call) {
    return Probe.timed(
        clock,
        () -> {
          String detail = telemetry.test(call.path("name"));
          if (detail == null) {
            throw ApiException.notFound("There is no sink '" + call.path("name") + "'");
          }
          return detail;
        });
  }
}

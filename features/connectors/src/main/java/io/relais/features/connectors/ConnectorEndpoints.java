package io.relais.features.connectors;

import io.relais.api.ConnectorState;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.SinkCheck;
import io.relais.broker.control.BrokerAnswers;
import io.relais.cluster.Store;
import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorStatus;
import io.relais.connectors.Connectors;
import io.relais.features.connectors.BacklogWatch.Backlog;
import io.relais.node.configuration.RunningConfiguration;
import io.relais.node.feature.FailureEndpoints;
import io.relais.node.feature.Probe;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rules.LastError;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.util.Map;

/// The REST endpoints that show the status of bridges and telemetry sources. In a cluster, the
/// leader responds, because only the leader runs the bridges and sources.
record ConnectorEndpoints(
    Connectors connectors,
    BacklogWatch backlogs,
    Store store,
    RunningConfiguration configuration,
    AuditLog audit,
    Clock clock) {

  void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/bridges",
            Role.VIEWER,
            "List the bridges to other MQTT brokers with their counters")
        .givesPageOf(ConnectorState.class)
        .of(NodeScope.leader(store))
        .handler(
            unused ->
                list(Connector.Kind.BRIDGE, "bridges.", BrokerAnswers.await(backlogs.measure())));
    operations
        .get(
            "/api/v1/sources",
            Role.VIEWER,
            "List Kafka, RabbitMQ and Redis sources with their counters")
        .givesPageOf(ConnectorState.class)
        .of(NodeScope.leader(store))
        .handler(unused -> list(Connector.Kind.SOURCE, "telemetry.sources.", Map.of()));
    operations
        .post(
            "/api/v1/bridges/{name}/test",
            Role.OPERATOR,
            "Check the address and credentials of a bridge, unless it is connected")
        .readOnly()
        .gives(SinkCheck.class)
        .of(NodeScope.leader(store))
        .handler(this::testBridge);
    failures(Connector.Kind.SOURCE).addListTo(operations);
    failures(Connector.Kind.BRIDGE).addTo(operations, audit);
  }

  private FailureEndpoints failures(Connector.Kind kind) {
    return new FailureEndpoints(
        kind.word(),
        NodeScope.leader(store),
        name -> connectors.failures(new Connector.Id(kind, name)));
  }

  private SinkCheck testBridge(Call call) {
    Connector.Settings bridge = configuration.configuration().bridges().get(call.path("name"));
    if (bridge == null) {
      throw ApiException.notFound("There is no bridge '" + call.path("name") + "'");
    }
    // Skip the test connection if the bridge is connected. Some brokers allow only one connection
    // per user, so the test would disconnect the bridge.
    var id = new Connector.Id(Connector.Kind.BRIDGE, call.path("name"));
    boolean isConnected =
        connectors.all().stream().anyMatch(status -> status.id().equals(id) && status.connected());
    return Probe.timed(clock, () -> isConnected ? "The bridge is connected" : bridge.test());
  }

  private Items<ConnectorState> list(
      Connector.Kind kind, String section, Map<String, Backlog> byName) {
    return new Items<>(
        connectors.all().stream()
            .filter(status -> status.id().kind() == kind)
            .map(
                status ->
                    state(status, section, byName.getOrDefault(status.id().name(), Backlog.EMPTY)))
            .toList(),
        null);
  }

  private ConnectorState state(ConnectorStatus status, String section, Backlog backlog) {
    LastError error = status.lastError();
    return new ConnectorState(
        status.id().name(),
        status.type(),
        status.address(),
        configuration.setElsewhere(section + status.id().name()),
        status.connected(),
        status.problem() != null,
        status.received(),
        status.sent(),
        status.rejected(),
        backlog.messages(),
        backlog.bytes(),
        backlog.oldestSeconds(),
        status.lost(),
        status.problem(),
        error == null ? null : error.message(),
        error == null ? null : error.at(),
        store.node());
  }
}

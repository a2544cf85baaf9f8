package io.relais.admin.calls;

import io.relais.admin.rest.NodeScope;
import io.relais.admin.rest.Operations;
import io.relais.api.ConnectorState;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.broker.Broker;
import io.relais.broker.control.BrokerAnswers;
import io.relais.cluster.Store;
import io.relais.connectors.Connector;
import io.relais.connectors.ConnectorStatus;
import io.relais.connectors.Connectors;
import io.relais.node.RunningConfiguration;
import io.relais.storage.KeptSession;
import io.relais.telemetry.LastError;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// API calls that show how bridges and sources are doing. In a cluster the leader answers, because
/// it runs them.
public final class ConnectorCalls {
  private final Connectors connectors;
  private final Store store;
  private final RunningConfiguration configuration;

  public ConnectorCalls(Connectors connectors, Store store, RunningConfiguration configuration) {
    this.connectors = connectors;
    this.store = store;
    this.configuration = configuration;
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/bridges",
            Role.VIEWER,
            "List the bridges to other MQTT brokers with their counters")
        .givesPageOf(ConnectorState.class)
        .of(NodeScope.leader(store))
        .by(
            _ ->
                list(
                    Connector.Kind.BRIDGE, "bridges.", BrokerAnswers.await(connectors.sessions())));
    operations
        .get(
            "/api/v1/sources",
            Role.VIEWER,
            "List the sources in Kafka, RabbitMQ and Redis with their counters")
        .givesPageOf(ConnectorState.class)
        .of(NodeScope.leader(store))
        .by(_ -> list(Connector.Kind.SOURCE, "telemetry.sources.", Map.of()));
  }

  private Items<ConnectorState> list(
      Connector.Kind kind, String section, Map<String, KeptSession> sessions) {
    return new Items<>(
        connectors.all().stream()
            .filter(one -> one.id().kind() == kind)
            .map(one -> state(one, section, sessions.get(Broker.BRIDGE_PREFIX + one.id().name())))
            .toList(),
        null);
  }

  private ConnectorState state(ConnectorStatus one, String section, @Nullable KeptSession session) {
    LastError error = one.lastError();
    return new ConnectorState(
        one.id().name(),
        one.type(),
        one.address(),
        configuration.setElsewhere(section + one.id().name()),
        one.connected(),
        one.problem() != null,
        one.received(),
        one.sent(),
        one.rejected(),
        session == null ? 0 : session.queuedMessages(),
        error == null ? null : error.message(),
        error == null ? null : error.at(),
        store.node());
  }
}

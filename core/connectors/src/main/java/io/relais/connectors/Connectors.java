package io.relais.connectors;

import io.relais.broker.Administration;
import io.relais.broker.Broker;
import io.relais.broker.Messages;
import io.relais.cluster.Store;
import io.relais.runtime.Clock;
import io.relais.storage.Command;
import io.relais.storage.KeptSession;
import io.relais.storage.Message;
import io.relais.storage.State.RetainedPage;
import io.relais.telemetry.Failures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The bridges and sources of a node. In a cluster, they run on the leader.
///
/// Owner: its lock guards changes. Any thread may read.
public final class Connectors implements AutoCloseable {
  /// The topics on which bridges report their state, as in Mosquitto.
  public static final String STATE_FILTER = "$SYS/broker/connection/+/state";

  private static final Logger LOG = LoggerFactory.getLogger(Connectors.class);

  private final Broker broker;
  private final Clock clock;
  private final Map<Connector.Id, ConnectorThread> running =
      new ConcurrentSkipListMap<>(Comparator.comparing(Connector.Id::toString));
  private boolean closed;

  public Connectors(Broker broker, Clock clock) {
    this.clock = clock;
    this.broker = broker;
  }

  /// Starts and stops connectors to match the configuration. Connectors whose settings have not
  /// changed keep running.
  public synchronized void change(Map<Connector.Id, Connector> desired, int payloadBytesMax) {
    if (closed) {
      return;
    }
    Set<Connector.Id> before = Set.copyOf(running.keySet());
    List<ConnectorThread> ending = new ArrayList<>();
    running.forEach(
        (id, existing) -> {
          if (!existing.runs(desired.get(id), payloadBytesMax)) {
            ending.add(existing);
          }
        });
    try {
      stop(ending);
      for (var entry : desired.entrySet()) {
        if (!running.containsKey(entry.getKey())) {
          var thread =
              new ConnectorThread(entry.getKey(), entry.getValue(), broker, payloadBytesMax, clock);
          running.put(entry.getKey(), thread);
          thread.start();
        }
      }
      List<String> stored =
          List.copyOf(
              broker.administration().store().documents().all(BridgeRecord.COLLECTION).keySet());
      for (String name : stored) {
        var id = new Connector.Id(Connector.Kind.BRIDGE, name);
        if (!desired.containsKey(id)) {
          removeBridge(name, before.contains(id));
        }
      }
      if (!stored.isEmpty() && broker.administration().store().leads()) {
        clearUnusedStates(desired);
      }
      for (Connector.Id id : before) {
        if (id.kind() == Connector.Kind.SOURCE && !desired.containsKey(id)) {
          SourcePosition.remove(id.name(), broker.administration());
        }
      }
    } catch (IOException e) {
      LOG.warn("Cannot delete the stored state of a removed bridge or source: {}", e.getMessage());
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
    }
  }

  /// Deletes the session, with its queued messages, and the [BridgeRecord] of a bridge that is not
  /// configured. In a cluster, only the leader does so, and only if its configuration had the
  /// bridge before. A node that never had the bridge may just have an older configuration file.
  private void removeBridge(String name, boolean wasConfigured)
      throws IOException, InterruptedException {
    Administration administration = broker.administration();
    Store store = administration.store();
    KeptSession session = BridgeRecord.session(name, administration);
    if (!store.isShared() || wasConfigured && store.leads()) {
      if (session != null && session.queuedMessages() > 0) {
        LOG.warn(
            "The bridge {} is no longer configured, so its {} queued messages are discarded",
            name,
            session.queuedMessages());
      }
      BridgeRecord.await(administration.clients().disconnect(Broker.BRIDGE_PREFIX + name, true));
      BridgeRecord.await(
          administration.submit(new Command.DropDocument(BridgeRecord.COLLECTION, name)));
    } else if (session != null && !wasConfigured) {
      LOG.warn(
          "The bridge {} is not configured on this node, so it pauses while this node is the leader. If"
              + " you no longer need it, delete the session {}",
          name,
          session.clientId());
    }
  }

  /// Deletes the retained states of bridges that were removed or have another client ID now. A
  /// bridge of another broker publishes its state as a client, so that state is kept.
  private void clearUnusedStates(Map<Connector.Id, Connector> desired)
      throws IOException, InterruptedException {
    Set<@Nullable String> used = new HashSet<>();
    desired.forEach((id, connector) -> used.add(connector.localStateTopic(id.name())));
    Messages messages = broker.administration().messages();
    String after = null;
    do {
      RetainedPage page =
          BridgeRecord.await(messages.retained(STATE_FILTER, after, Command.RETAINED_PAGE));
      for (Message state : page.messages()) {
        if (state.publisher() == null && !used.contains(state.topic())) {
          BridgeRecord.await(messages.publish(Message.of(state.topic(), new byte[0], 1, true)));
        }
      }
      after = page.next();
    } while (after != null);
  }

  private void stop(List<ConnectorThread> ending) throws InterruptedException {
    ending.forEach(ConnectorThread::stop);
    running.values().removeAll(ending);
    for (ConnectorThread thread : ending) {
      thread.awaitEnd();
    }
  }

  /// @return the connector's failures, or null if there is no such connector
  public @Nullable Failures failures(Connector.Id id) {
    ConnectorThread thread = running.get(id);
    return thread == null ? null : thread.failures();
  }

  /// Returns the status of all connectors, sorted by kind and name.
  public List<ConnectorStatus> all() {
    return running.values().stream().map(ConnectorThread::status).toList();
  }

  /// Returns the sessions that hold the backlogs of the bridges, keyed by client ID.
  public CompletableFuture<Map<String, KeptSession>> sessions() {
    List<String> ids =
        running.keySet().stream()
            .filter(id -> id.kind() == Connector.Kind.BRIDGE)
            .map(id -> Broker.BRIDGE_PREFIX + id.name())
            .toList();
    return ids.isEmpty()
        ? CompletableFuture.completedFuture(Map.of())
        : broker.administration().clients().keptSessions(ids);
  }

  /// Call this before the broker is closed.
  @Override
  public synchronized void close() {
    closed = true;
    try {
      stop(List.copyOf(running.values()));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

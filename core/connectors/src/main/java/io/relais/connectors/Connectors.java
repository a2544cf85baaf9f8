package io.relais.connectors;

import io.relais.broker.Broker;
import io.relais.broker.administration.Messages;
import io.relais.cluster.Store;
import io.relais.rules.Failures;
import io.relais.runtime.Clock;
import io.relais.runtime.Worker;
import io.relais.storage.Command;
import io.relais.storage.Message;
import io.relais.storage.State.RetainedPage;
import io.relais.storage.StoredQueue;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(2);

  private final Broker broker;
  private final Clock clock;
  private final BridgeBacklogs backlogs;
  private final Map<Connector.Id, ConnectorThread> running =
      new ConcurrentSkipListMap<>(Comparator.comparing(Connector.Id::toString));
  private final Worker clusterFollower = Worker.platform("bridge-backlogs", this::followCluster);
  private boolean hasBegun;
  private boolean closed;

  public Connectors(Broker broker, Clock clock) {
    this.clock = clock;
    this.broker = broker;
    backlogs = new BridgeBacklogs(broker.administration());
  }

  /// Starts and stops connectors to match the configuration. Connectors whose settings have not
  /// changed keep running.
  public synchronized void change(Map<Connector.Id, Connector> desired, int payloadBytesMax) {
    if (closed) {
      return;
    }
    if (!hasBegun && broker.administration().store().isShared()) {
      clusterFollower.startAfter(POLL_INTERVAL);
    }
    hasBegun = true;
    Set<Connector.Id> before = Set.copyOf(running.keySet());
    Map<String, String> backlogsBefore = backlogNames();
    Map<Connector.Id, String> backlogsNow = new HashMap<>();
    desired.forEach(
        (id, connector) -> {
          if (id.kind() == Connector.Kind.BRIDGE) {
            ConnectorThread thread = running.get(id);
            backlogsNow.put(
                id,
                thread != null && thread.runs(connector, payloadBytesMax)
                    ? thread.backlogName()
                    : backlogs.choose(id.name(), connector.fingerprint()));
          }
        });
    List<ConnectorThread> ending = new ArrayList<>();
    running.forEach(
        (id, existing) -> {
          if (!existing.runs(desired.get(id), payloadBytesMax)) {
            ending.add(existing);
          }
        });
    try {
      stop(ending);
      CompletableFuture<?> recorded = backlogs.record(backlogsNow.values());
      for (var entry : desired.entrySet()) {
        if (!running.containsKey(entry.getKey())) {
          var thread =
              new ConnectorThread(
                  entry.getKey(),
                  backlogsNow.getOrDefault(entry.getKey(), entry.getKey().name()),
                  entry.getValue(),
                  broker,
                  payloadBytesMax,
                  clock);
          running.put(entry.getKey(), thread);
          thread.start();
        }
      }
      backlogs.pauseOthers(backlogsNow.values(), backlogsBefore.values(), recorded);
      Store store = broker.administration().store();
      if (!store.documents().all(BridgeRecord.COLLECTION).isEmpty() && store.leads()) {
        clearUnusedStates(desired);
      }
      for (Connector.Id id : before) {
        if (id.kind() == Connector.Kind.SOURCE && !desired.containsKey(id)) {
          SourcePosition.remove(id.name(), broker.administration());
        }
      }
    } catch (IOException e) {
      LOG.warn("Cannot update the stored state of a removed bridge or source: {}", e.getMessage());
    } catch (InterruptedException unused) {
      Thread.currentThread().interrupt();
    }
  }

  private synchronized Duration followCluster() throws InterruptedException {
    try {
      if (!closed) {
        backlogs.followCluster(backlogNames().values());
      }
    } catch (IOException e) {
      LOG.warn("Cannot check for removed bridges, and will retry: {}", e.getMessage());
    }
    return POLL_INTERVAL;
  }

  /// Returns the backlog names of the running bridges, by bridge name.
  public Map<String, String> backlogNames() {
    Map<String, String> names = new HashMap<>();
    running.forEach(
        (id, thread) -> {
          if (id.kind() == Connector.Kind.BRIDGE) {
            names.put(id.name(), thread.backlogName());
          }
        });
    return names;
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

  /// Returns the queues that hold the backlogs of the bridges, keyed by bridge name.
  public CompletableFuture<Map<String, StoredQueue>> queues() {
    Map<String, String> clientIds = backlogNames();
    clientIds.replaceAll((bridge, backlog) -> Broker.BRIDGE_PREFIX + backlog);
    if (clientIds.isEmpty()) {
      return CompletableFuture.completedFuture(Map.of());
    }
    return broker
        .administration()
        .queues()
        .ofSessions(List.copyOf(clientIds.values()))
        .thenApply(
            queues -> {
              Map<String, StoredQueue> byBridge = new HashMap<>();
              clientIds.forEach(
                  (bridge, id) -> {
                    StoredQueue queue = queues.get(id);
                    if (queue != null) {
                      byBridge.put(bridge, queue);
                    }
                  });
              return byBridge;
            });
  }

  /// Call this before the broker is closed.
  @Override
  public void close() {
    clusterFollower.close(); // first, because it can hold the lock while it waits for the store
    synchronized (this) {
      closed = true;
      try {
        stop(List.copyOf(running.values()));
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}

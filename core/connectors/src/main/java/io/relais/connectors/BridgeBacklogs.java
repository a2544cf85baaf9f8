package io.relais.connectors;

import io.relais.broker.Broker;
import io.relais.broker.administration.Administration;
import io.relais.broker.administration.BacklogNames;
import io.relais.broker.administration.ConfiguredNames;
import io.relais.cluster.Store;
import io.relais.storage.ClusterFormats;
import io.relais.storage.KeptSession;
import io.relais.storage.StoredSubscription;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Decides which local session belongs to which bridge, and pauses the sessions of removed bridges.
/// A backlog name is the part of a session's client ID after [Broker#BRIDGE_PREFIX].
///
/// Owner: any thread, but the lock of [Connectors] guards changes.
public final class BridgeBacklogs {
  private static final Logger LOG = LoggerFactory.getLogger(BridgeBacklogs.class);

  /// What decides, besides the nodes' configurations, whether a backlog is paused.
  private record Cluster(int format, Set<String> members, boolean leads) {}

  private final Administration broker;
  private final Store store;
  private final ConfiguredNames configuredByNodes;
  private @Nullable Cluster checked;

  public BridgeBacklogs(Administration broker) {
    this.broker = broker;
    store = broker.store();
    configuredByNodes = new ConfiguredNames(store, broker::submit, "configured-bridges");
  }

  /// Returns the backlog name for a bridge, see [BacklogNames].
  String choose(String name, String fingerprint) {
    if (store.format() < ClusterFormats.NINTH) {
      return name; // an older leader would delete a session with another name
    }
    List<BacklogNames.Stored> stored =
        records().entrySet().stream()
            .filter(record -> BacklogNames.configuredName(record.getKey()).equals(name))
            .map(
                record ->
                    new BacklogNames.Stored(
                        record.getKey(),
                        BridgeRecord.parse(record.getValue()).fingerprint(),
                        configuredByNodes.contains(record.getKey()),
                        hasMessages(record.getKey())))
            .toList();
    return BacklogNames.choose(name, fingerprint, stored);
  }

  private boolean hasMessages(String name) {
    return store.hasSession(Broker.BRIDGE_PREFIX + name)
        || store.setAside().get(new Destination(Destination.BRIDGE, name).key()).messages() > 0;
  }

  private Map<String, String> records() {
    return store.documents().all(BridgeRecord.COLLECTION);
  }

  /// Records the backlog names that this node uses, so that no other node pauses them.
  CompletableFuture<?> record(Collection<String> names) {
    return configuredByNodes
        .replace(names, unused -> false)
        .exceptionally(
            failure -> {
              LOG.warn("Cannot record the bridges of this node: {}", failure.getMessage());
              return List.of();
            });
  }

  /// Pauses the backlogs that no node uses.
  ///
  /// @param before the backlog names that this node used until now
  /// @param recorded the result of [#record] for `names`
  void pauseOthers(
      Collection<String> names, Collection<String> before, CompletableFuture<?> recorded)
      throws IOException, InterruptedException {
    for (String name : List.copyOf(records().keySet())) {
      if (!names.contains(name)) {
        BridgeRecord.await(recorded);
        pauseIfUnused(name, before.contains(name));
      }
    }
  }

  /// Pauses the backlogs that no node uses since a node was removed from the cluster, or that could
  /// not be paused before an upgrade was finalized.
  void followCluster(Collection<String> names) throws IOException, InterruptedException {
    var cluster = new Cluster(store.format(), configuredByNodes.members(), store.leads());
    if (cluster.equals(checked) || !store.hasQuorum()) {
      return;
    }
    BridgeRecord.await(configuredByNodes.replace(names, unused -> false));
    for (String name : List.copyOf(records().keySet())) {
      if (cluster.format() >= ClusterFormats.NINTH && !configuredByNodes.contains(name)) {
        pauseIfUnused(name, false);
      }
    }
    checked = cluster;
  }

  /// Stops collecting messages for a bridge. Its session stays while it has messages. Its
  /// [BridgeRecord] always stays, because it names the session on the remote broker, where messages
  /// can wait too.
  private void pauseIfUnused(String name, boolean wasConfigured)
      throws IOException, InterruptedException {
    KeptSession session = BridgeRecord.session(name, broker);
    if (session == null) {
      return;
    }
    // Older nodes do not record their bridges, so until then only the leader's change counts.
    boolean isUnused =
        !store.isShared()
            || (store.format() >= ClusterFormats.NINTH
                ? !configuredByNodes.contains(name)
                : wasConfigured && store.leads());
    if (isUnused) {
      for (StoredSubscription subscription : session.subscriptions()) {
        BridgeRecord.await(broker.subscriptions().end(session.clientId(), subscription.filter()));
      }
      KeptSession paused = BridgeRecord.session(name, broker);
      boolean isEmpty = paused == null || paused.queuedMessages() == 0;
      BridgeRecord.await(broker.clients().disconnect(session.clientId(), isEmpty));
    } else if (!wasConfigured && !session.subscriptions().isEmpty()) {
      LOG.warn(
          "The bridge {} is not configured on this node, so its messages wait while this node is the"
              + " leader. It collects messages until no node configures it",
          name);
    }
  }

  /// Returns the nodes that configure each bridge, except for this node's `bridges`.
  public Map<String, Set<String>> onlyOfOtherNodes(Set<String> bridges) {
    Map<String, Set<String>> nodes = new TreeMap<>();
    for (String name : configuredByNodes.ofMembers()) {
      nodes
          .computeIfAbsent(BacklogNames.configuredName(name), unused -> new TreeSet<>())
          .addAll(configuredByNodes.nodesOf(name));
    }
    nodes.keySet().removeAll(bridges);
    return nodes;
  }

  /// Returns the client IDs of the sessions that belong to none of these bridges, and to no bridge
  /// of another node.
  public List<String> sessionsOfOthers(Set<String> bridges) {
    List<String> active = records().keySet().stream().filter(configuredByNodes::contains).toList();
    List<String> activeBridges = active.stream().map(BacklogNames::configuredName).toList();
    return records().keySet().stream()
        .filter(
            name -> {
              String bridge = BacklogNames.configuredName(name);
              boolean isReplaced = activeBridges.contains(bridge);
              return !active.contains(name) && (isReplaced || !bridges.contains(bridge));
            })
        .map(name -> Broker.BRIDGE_PREFIX + name)
        .filter(store::hasSession)
        .toList();
  }
}

package io.relais.lab.simulation;

import io.relais.cluster.Store;
import io.relais.storage.ClusterFormats;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/// Simulates two administrators who apply declarative configurations at the same moment, each based
/// on the configuration revision that their node has. Each configuration has a name. It creates a
/// key-value record and a user with that name, and removes the record and user of the previous
/// configuration. So a node must always have all parts of exactly one configuration.
///
/// Owner: the simulation's thread.
final class SimulatedDeclarations {
  private static final String COLLECTION = "declared";
  private static final String VERSION = "version";

  /// The key under which the store keeps the name of the currently applied configuration.
  private static final String CURRENT = "current";

  private final SimulatedCluster cluster;
  private final SimulatedFeature feature;
  // for each submitted configuration, the revision that it would create
  private final Map<String, Integer> revisions = new HashMap<>();
  // for each revision, the name of the configuration that created it
  private final Map<Integer, String> winners = new HashMap<>();
  private final Set<String> rejected = new HashSet<>();
  // The time at which the newest acknowledged configuration was submitted.
  private long appliedMillis = -1;

  SimulatedDeclarations(SimulatedCluster cluster) {
    this.cluster = cluster;
    feature = new SimulatedFeature(cluster, "administrator");
  }

  void start() {
    feature.repeat(
        8_000,
        () -> {
          declareOnAnyNode();
          declareOnAnyNode();
        });
  }

  void declareOnAnyNode() {
    feature.onAnyNode(this::declare);
  }

  /// Whether a configuration that was submitted at or after `millis` has been applied. Also true if
  /// the cluster's data format is too old for declarative configuration.
  boolean isDoneSince(long millis) {
    return cluster.roster().format() < ClusterFormats.FOURTH || appliedMillis >= millis;
  }

  private void declare(SimulatedNode node) {
    int base = checkState(node);
    String name = "d" + (revisions.size() + 1);
    revisions.put(name, base + 1);
    List<Command> changes = new ArrayList<>();
    changes.add(
        base == 0
            ? new Command.PutDocument(COLLECTION, VERSION, true, "1")
            : new Command.ReplaceDocument(
                COLLECTION, VERSION, String.valueOf(base), String.valueOf(base + 1)));
    changes.add(new Command.PutDocument(COLLECTION, CURRENT, false, name));
    changes.add(new Command.PutDocument(COLLECTION, name, false, "true"));
    changes.add(new Command.PutUser(name, "hash"));
    String previous = node.applier.store().documents().get(COLLECTION, CURRENT);
    if (previous != null) {
      changes.add(new Command.DropDocument(COLLECTION, previous));
      changes.add(new Command.DropUser(previous));
    }
    // Shuffle the changes, because the store must apply all or none of them even if the change that
    // checks the revision does not come first.
    Collections.shuffle(changes, cluster.scheduler.random);
    long startMillis = cluster.scheduler.millis();
    node.lane()
        .submit(
            new Command.Together(changes),
            SimulatedFeature.asTask(
                node, outcome -> onOutcome(node, name, base + 1, startMillis, outcome)));
  }

  private void onOutcome(
      SimulatedNode node, String name, int revision, long startMillis, Outcome outcome) {
    String subject = "%s for revision %d on %s".formatted(name, revision, node.name);
    if (outcome.equals(new Outcome.Found(true))) {
      feature.note("has applied " + subject);
      appliedMillis = Math.max(appliedMillis, startMillis);
      onWon(name, revision);
    } else {
      feature.note("could not apply " + subject);
      rejected.add(name);
      checkNotRejected(winners.getOrDefault(revision, ""));
    }
    // Unless the store refused the command, this revision must exist now. Either this configuration
    // or a competing one has created it.
    int stored = checkState(node);
    if (stored < revision && !(outcome instanceof Outcome.Refused)) {
      feature.reportWrong("%s for %s, which has revision %d".formatted(outcome, subject, stored));
    }
  }

  /// Checks that a node has either all parts of one applied configuration, or no configuration.
  ///
  /// @return the node's configuration revision, or 0 if no configuration has been applied
  private int checkState(SimulatedNode node) {
    Store store = node.applier.store();
    Map<String, String> documents = new TreeMap<>(store.documents().all(COLLECTION));
    List<String> users = List.copyOf(store.users().names());
    if (documents.isEmpty() && users.isEmpty()) {
      return 0;
    }
    String name = documents.getOrDefault(CURRENT, "");
    int revision = revisions.getOrDefault(name, 0);
    if (documents.equals(Map.of(VERSION, String.valueOf(revision), CURRENT, name, name, "true"))
        && users.equals(List.of(name))) {
      onWon(name, revision);
    } else {
      feature.reportWrong(
          "a partial declaration on %s: the documents %s and the users %s"
              .formatted(node.name, documents, users));
    }
    return Integer.parseInt(documents.getOrDefault(VERSION, "0"));
  }

  /// Records that the configuration `name` has created `revision`, and reports a violation if
  /// another configuration has created the same revision. Called when the configuration is
  /// acknowledged, or is found on any node.
  private void onWon(String name, int revision) {
    String winner = winners.computeIfAbsent(revision, _ -> name);
    if (!winner.equals(name)) {
      feature.reportWrong(
          "two winners of revision %d: %s and %s".formatted(revision, winner, name));
    }
    checkNotRejected(name);
  }

  private void checkNotRejected(String winner) {
    if (rejected.contains(winner)) {
      feature.reportWrong("a rejection of " + winner + ", which was applied");
    }
  }
}

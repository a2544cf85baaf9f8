package io.relais.broker.administration;

import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import io.relais.storage.Command;
import io.relais.storage.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;

/// Records which nodes configure an entry, such as a queue or a bridge, so that the entry is paused
/// only when the last node has removed it. The ID of each document is [Store#requester], a line
/// break and the entry's name. The content is `{}`.
///
/// Owner: any thread.
public final class ConfiguredNames {
  private final Store store;
  private final Function<Command, CompletableFuture<Outcome>> submit;
  private final String collection;

  public ConfiguredNames(
      Store store, Function<Command, CompletableFuture<Outcome>> submit, String collection) {
    this.store = store;
    this.submit = submit;
    this.collection = collection;
  }

  /// Stores which names this node configures. The leader also forgets the nodes that have left the
  /// cluster, because only its list of members is sure to be current.
  ///
  /// @param stays which names to keep although their node no longer configures them, or has left
  /// @return the names that have lost a node. Other nodes may still configure them
  public CompletableFuture<List<String>> replace(
      Collection<String> names, Predicate<String> stays) {
    String self = store.requester() + "\n";
    Set<String> missing = new HashSet<>();
    names.forEach(name -> missing.add(self + name));
    List<String> removed = new ArrayList<>();
    List<Command> commands = new ArrayList<>();
    for (String id : store.documents().all(collection).keySet()) {
      boolean isOutdated =
          !missing.remove(id) && (id.startsWith(self) || (store.leads() && !isOfMember(id)));
      if (isOutdated && !stays.test(nameIn(id))) {
        removed.add(nameIn(id));
        commands.add(new Command.DropDocument(collection, id));
      }
    }
    missing.forEach(id -> commands.add(new Command.PutDocument(collection, id, false, "{}")));
    return CompletableFuture.allOf(
            commands.stream()
                .map(command -> submit.apply(command).thenAccept(Administration.Refused::throwIf))
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(unused -> removed);
  }

  private boolean isOfMember(String id) {
    return members().contains(nodeIn(id));
  }

  /// Returns the nodes of the cluster, including those that are joining. A single node has none.
  public Set<String> members() {
    Set<String> members = new HashSet<>();
    ClusterView cluster = store.cluster();
    if (cluster != null) {
      members.addAll(cluster.members());
      members.addAll(cluster.addresses().keySet());
    }
    return members;
  }

  /// Whether any node configures this name.
  public boolean contains(String name) {
    return !nodesOf(name).isEmpty();
  }

  /// Returns the nodes that configure this name, in alphabetical order.
  public List<String> nodesOf(String name) {
    return store.documents().all(collection).keySet().stream()
        .filter(id -> nameIn(id).equals(name))
        .map(ConfiguredNames::nodeIn)
        .sorted()
        .toList();
  }

  /// Returns the names that the members of a cluster configure.
  public List<String> ofMembers() {
    return store.documents().all(collection).keySet().stream()
        .filter(this::isOfMember)
        .map(ConfiguredNames::nameIn)
        .distinct()
        .toList();
  }

  private static String nodeIn(String id) {
    return id.substring(0, id.indexOf('\n'));
  }

  private static String nameIn(String id) {
    return id.substring(id.indexOf('\n') + 1);
  }
}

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

  /// Stores which names this node configures, and forgets the nodes that have left the cluster.
  ///
  /// @return the names that have lost a node. Other nodes may still configure them
  public CompletableFuture<List<String>> replace(Collection<String> names) {
    String self = store.requester() + "\n";
    Set<String> missing = new HashSet<>();
    names.forEach(name -> missing.add(self + name));
    List<String> removed = new ArrayList<>();
    List<Command> commands = new ArrayList<>();
    for (String id : store.documents().all(collection).keySet()) {
      if (!missing.remove(id) && (id.startsWith(self) || !isOfMember(id))) {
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
    ClusterView cluster = store.cluster();
    String node = id.substring(0, id.indexOf('\n'));
    return cluster != null
        && (cluster.members().contains(node) || cluster.addresses().containsKey(node));
  }

  /// Whether any node configures this name.
  public boolean contains(String name) {
    return store.documents().all(collection).keySet().stream()
        .anyMatch(id -> nameIn(id).equals(name));
  }

  /// Returns the names that the members of a cluster configure.
  public List<String> ofMembers() {
    return store.documents().all(collection).keySet().stream()
        .filter(this::isOfMember)
        .map(ConfiguredNames::nameIn)
        .distinct()
        .toList();
  }

  private static String nameIn(String id) {
    return id.substring(id.indexOf('\n') + 1);
  }
}

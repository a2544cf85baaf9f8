package io.relais.rest;

import io.relais.api.Items;
import io.relais.api.Json;
import io.relais.cluster.ClusterView;
import io.relais.cluster.Store;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/// Which nodes of a cluster know the answer to a call.
public sealed interface NodeScope {
  /// The node that the caller chooses with `?node=`, or else this one.
  NodeScope CHOSEN = new OfNode(call -> null);

  /// All nodes, for a change that has no answer. It fails if a node is missing.
  NodeScope ALL = new OnAll(call -> false);

  /// @param reachesOthers whether the handler itself brings this call to the other nodes
  record OnAll(Predicate<Call> reachesOthers) implements NodeScope {}

  /// The node to which a client is connected, or else this one.
  record OfClient(Function<Call, @Nullable String> clientId) implements NodeScope {}

  /// @param node returns null for this one
  record OfNode(Function<Call, @Nullable String> node) implements NodeScope {}

  /// Each node knows a part.
  ///
  /// @param type the type of the parts
  record Everywhere<A>(JavaType type, BiFunction<NodeAnswers<A>, Call, A> merge)
      implements NodeScope {}

  /// For an answer that is not a list.
  static <A> NodeScope merged(Class<A> type, Function<NodeAnswers<A>, A> merge) {
    return new Everywhere<A>(
        Json.MAPPER.constructType(type), (parts, unused) -> merge.apply(parts));
  }

  /// For a list with pages.
  static <T> NodeScope paged(Class<T> type, ListOrder<T> order) {
    return new Everywhere<Items<T>>(
        itemsOf(type),
        (pages, call) -> order.merge(pages.answers(), call.limit(), pages.missing()));
  }

  /// For a list that always has one page.
  ///
  /// @param merge gets the items of one node after another
  static <T> NodeScope listed(Class<T> type, BiFunction<List<T>, Call, List<T>> merge) {
    return new Everywhere<Items<T>>(
        itemsOf(type),
        (lists, call) -> {
          List<T> all = lists.answers().stream().flatMap(list -> list.items().stream()).toList();
          return new Items<>(merge.apply(all, call), null, lists.missing());
        });
  }

  /// The same if each item belongs to one node.
  static <T> NodeScope listed(Class<T> type) {
    return listed(type, (all, unused) -> all);
  }

  /// The same if items with the same key are added up.
  static <T> NodeScope summed(Class<T> type, Function<T, String> key, BinaryOperator<T> sum) {
    return listed(
        type,
        (all, unused) -> {
          Map<String, T> sums = new LinkedHashMap<>();
          all.forEach(item -> sums.merge(key.apply(item), item, sum));
          return List.copyOf(sums.values());
        });
  }

  static JavaType itemsOf(Class<?> type) {
    return Json.MAPPER.getTypeFactory().constructParametricType(Items.class, type);
  }

  /// The leader of the cluster, or this node if there is none.
  static NodeScope leader(Store store) {
    return new OfNode(
        unused -> {
          ClusterView cluster = store.cluster();
          return cluster == null ? null : cluster.leader();
        });
  }
}

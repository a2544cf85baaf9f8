package io.relais.rest;

import io.relais.api.Items;
import io.relais.api.Json;
import io.relais.cluster.Store;
import io.relais.cluster.ordering.ClusterView;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JavaType;

/// Defines which nodes of a cluster handle a request.
public sealed interface NodeScope {
  /// The node that the caller chooses with `?node=`, or this node by default.
  NodeScope CHOSEN = new OfNode(call -> null);

  /// All nodes, for a change that returns no response body. The request fails if a node does not
  /// respond.
  NodeScope ALL = new OnAll(call -> false);

  /// All nodes, for a change that returns no response body. This node handles the request first,
  /// and then forwards it to the other nodes.
  ///
  /// @param reachesOthers tests whether the handler itself propagates the change to the other
  ///   nodes, in which case the request is not forwarded
  record OnAll(Predicate<Call> reachesOthers) implements NodeScope {}

  /// The node to which the MQTT client named in the request is connected, or this node if that
  /// client is not connected.
  record OfClient(Function<Call, @Nullable String> clientId) implements NodeScope {}

  /// A single node.
  ///
  /// @param node returns the name of the node, or null for this node
  record OfNode(Function<Call, @Nullable String> node) implements NodeScope {}

  /// Each node returns a part of the response, and the parts are merged.
  ///
  /// @param type the type of the parts
  record Everywhere<A>(JavaType type, BiFunction<NodeAnswers<A>, Call, A> merge)
      implements NodeScope {}

  /// Returns a scope that merges responses that are not lists.
  static <A> NodeScope merged(Class<A> type, Function<NodeAnswers<A>, A> merge) {
    return new Everywhere<A>(
        Json.MAPPER.constructType(type), (parts, unused) -> merge.apply(parts));
  }

  /// Returns a scope that merges the pages of a paginated list.
  static <T> NodeScope paged(Class<T> type, ListOrder<T> order) {
    return new Everywhere<Items<T>>(
        itemsOf(type),
        (pages, call) -> order.merge(pages.answers(), call.limit(), pages.missing()));
  }

  /// Returns a scope that merges lists that always fit on one page.
  ///
  /// @param merge receives the items of all nodes, concatenated node by node
  static <T> NodeScope listed(Class<T> type, BiFunction<List<T>, Call, List<T>> merge) {
    return new Everywhere<Items<T>>(
        itemsOf(type),
        (lists, call) -> {
          List<T> all = lists.answers().stream().flatMap(list -> list.items().stream()).toList();
          return new Items<>(merge.apply(all, call), null, lists.missing());
        });
  }

  /// Returns a scope that concatenates the lists of all nodes. Use it for lists that always fit on
  /// one page, and whose items each exist on only one node.
  static <T> NodeScope listed(Class<T> type) {
    return listed(type, (all, unused) -> all);
  }

  /// Returns a scope that merges single-page lists by adding up the items that have the same key.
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

  /// The leader of the cluster, or this node if there is no leader.
  static NodeScope leader(Store store) {
    return new OfNode(
        unused -> {
          ClusterView cluster = store.cluster();
          return cluster == null ? null : cluster.leader();
        });
  }
}

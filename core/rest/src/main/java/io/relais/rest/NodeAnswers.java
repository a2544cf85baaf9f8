package io.relais.rest;

import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The responses of several nodes to the same request.
///
/// @param byNode the responses, sorted by node name
/// @param refused the errors that nodes returned instead of a response
/// @param missing the nodes that did not respond or returned an error, or null if there are none
public record NodeAnswers<A>(
    SortedMap<String, A> byNode,
    SortedMap<String, ApiException> refused,
    @Nullable List<String> missing) {

  public List<A> answers() {
    return List.copyOf(byNode.values());
  }

  public NodeAnswers<A> with(String node, A response) {
    var all = new TreeMap<>(byNode);
    all.put(node, response);
    return new NodeAnswers<>(all, refused, missing);
  }

  <B> NodeAnswers<B> map(Function<A, B> change) {
    var all = new TreeMap<String, B>();
    byNode.forEach((node, response) -> all.put(node, change.apply(response)));
    return new NodeAnswers<>(all, refused, missing);
  }
}

package io.relais.rest;

import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What several nodes have answered to the same question.
///
/// @param byNode the answers, sorted by the name of the node
/// @param refused the errors that nodes have answered instead
/// @param missing the nodes without an answer, including those with an error; null: none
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

package io.relais.rest;

import io.relais.api.Json;
import io.relais.api.Problem;
import io.relais.cluster.Store;
import io.relais.runtime.Threads;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectReader;

/// What the nodes of a cluster ask each other for the API. Questions and answers are JSON. The node
/// that asks has checked the rights of the caller.
///
/// Owner: any thread that may wait. Limits: those of [Bus#ask].
public final class NodeRpc {
  /// How long a caller waits for the other nodes if they only have to look something up.
  public static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

  /// The same if they have work to do.
  public static final Duration LONG_TIMEOUT = Duration.ofSeconds(3);

  /// A newer node may send more fields, and an older one fewer.
  public static ObjectReader reader() {
    return Json.MAPPER
        .reader()
        .without(
            DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
            DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
  }

  /// Replaces [#SHORT_TIMEOUT] for a node that was too late last time and has not answered since.
  /// Otherwise a node that hangs would slow down every call.
  private static final Duration UNRESPONSIVE_NODE_TIMEOUT = Duration.ofMillis(100);

  private static final Logger LOG = LoggerFactory.getLogger(NodeRpc.class);

  private record Asked(String name, JsonNode content) {}

  /// @param problem null: the node has an answer
  private record Answered(@Nullable Problem problem, JsonNode content) {}

  /// Runs on a virtual thread, so it may wait.
  public interface Answerer<Q, A> {
    A answer(Q question) throws Exception;
  }

  /// A function that can be called on other nodes.
  public final class Question<Q, A> {
    private final String name;
    private final Class<A> answerType;

    private Question(String name, Class<A> answerType) {
      this.name = name;
      this.answerType = answerType;
    }

    /// @throws Failure the error that the node has answered
    /// @throws IOException if it does not answer
    public A ask(String node, Q question) throws IOException {
      byte[] asked =
          Json.MAPPER.writeValueAsBytes(new Asked(name, Json.MAPPER.valueToTree(question)));
      try {
        Answered answer = reader().forType(Answered.class).readValue(store.bus().ask(node, asked));
        late.remove(node);
        if (answer.problem != null) {
          throw ApiException.of(answer.problem);
        }
        return reader().treeToValue(answer.content, answerType);
      } catch (JacksonException e) {
        throw new IOException(node + " is still starting, or runs a different version", e);
      }
    }

    public NodeAnswers<A> askOthers(Q question, Duration timeout) {
      return askEach(others(), question, timeout);
    }

    /// Asks the nodes at the same time.
    public NodeAnswers<A> askEach(Set<String> nodes, Q question, Duration timeout) {
      long startNanos = System.nanoTime();
      Map<String, Future<A>> asked = new TreeMap<>();
      for (String node : nodes) {
        var task = new FutureTask<>(() -> ask(node, question));
        Threads.light().name("relais-question").start(task);
        asked.put(node, task);
      }
      var answers = new TreeMap<String, A>();
      var refused = new TreeMap<String, ApiException>();
      List<String> missing = new ArrayList<>();
      asked.forEach(
          (node, answer) -> {
            Duration wait =
                timeout.equals(SHORT_TIMEOUT) && late.contains(node)
                    ? UNRESPONSIVE_NODE_TIMEOUT
                    : timeout;
            long endNanos = startNanos + wait.toNanos();
            try {
              answers.put(node, answer.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (ExecutionException | TimeoutException e) {
              LOG.debug("{} did not respond to '{}': {}", node, name, e.toString());
              missing.add(node);
              if (e.getCause() instanceof ApiException failure) {
                refused.put(node, failure);
              } else if (e instanceof TimeoutException) {
                late.add(node);
              }
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
              throw ApiException.unavailable("The node is stopping");
            }
          });
      return new NodeAnswers<>(answers, refused, missing.isEmpty() ? null : missing);
    }
  }

  private final Store store;
  private final Set<String> late = ConcurrentHashMap.newKeySet();
  private final Map<String, Answerer<JsonNode, ?>> answerers = new ConcurrentHashMap<>();

  public NodeRpc(Store store) {
    this.store = store;
  }

  public <Q, A> Question<Q, A> define(
      String name, Class<Q> questionType, Class<A> answerType, Answerer<Q, A> answerer) {
    answerers.put(name, json -> answerer.answer(reader().treeToValue(json, questionType)));
    return new Question<>(name, answerType);
  }

  /// Starts to answer. Call it when all questions are defined.
  public void start() {
    store.bus().answerBy(this::answer);
  }

  private byte[] answer(byte[] question) {
    Answered answer;
    try {
      Asked asked = reader().forType(Asked.class).readValue(question);
      Answerer<JsonNode, ?> answerer = answerers.get(asked.name);
      if (answerer == null) {
        throw ApiException.notFound(
            "The node '%s' does not support '%s'".formatted(self(), asked.name));
      }
      answer = new Answered(null, Json.MAPPER.valueToTree(answerer.answer(asked.content)));
    } catch (ApiException e) {
      answer = new Answered(e.problem(), Json.MAPPER.nullNode());
    } catch (Exception e) {
      LOG.error("Cannot handle a request from another node", e);
      answer = new Answered(ApiException.internal().problem(), Json.MAPPER.nullNode());
    }
    return Json.MAPPER.writeValueAsBytes(answer);
  }

  public String self() {
    return store.node();
  }

  /// The name of this node; null: there is no cluster.
  public @Nullable String nameInCluster() {
    return store.isShared() ? self() : null;
  }

  /// The other nodes at this moment.
  public Set<String> others() {
    return store.bus().nodes();
  }

  /// The node that the caller has chosen with `?node=`; null: none.
  public @Nullable String chosen(Call call) {
    String node = call.query("node");
    if (node == null) {
      return null;
    }
    var all = new TreeSet<>(others());
    all.add(self());
    if (!all.contains(node)) {
      throw ApiException.invalid(
          "node", "is '%s', but must be one of %s".formatted(node, String.join(", ", all)));
    }
    return node;
  }
}

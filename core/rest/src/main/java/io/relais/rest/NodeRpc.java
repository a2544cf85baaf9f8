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

/// Remote procedure calls between the nodes of a cluster, for the REST API. Requests and responses
/// are JSON. The sending node has already checked the caller's permissions.
///
/// Owner: any thread that may block. Limits: the limits of [Bus#ask] apply.
public final class NodeRpc {
  /// The timeout for requests for which the other nodes only have to look something up.
  public static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

  /// The timeout for requests for which the other nodes have work to do.
  public static final Duration LONG_TIMEOUT = Duration.ofSeconds(3);

  /// Returns a JSON reader that tolerates unknown and missing fields, because a newer node may send
  /// more fields and an older node fewer.
  public static ObjectReader reader() {
    return Json.MAPPER
        .reader()
        .without(
            DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
            DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES);
  }

  /// Replaces [#SHORT_TIMEOUT] for a node that timed out earlier and has not responded since.
  /// Otherwise, a node that hangs would slow down every request.
  private static final Duration UNRESPONSIVE_NODE_TIMEOUT = Duration.ofMillis(100);

  private static final Logger LOG = LoggerFactory.getLogger(NodeRpc.class);

  private record RpcRequest(String name, JsonNode content) {}

  /// @param problem the error, or null if the request succeeded
  private record RpcResponse(@Nullable Problem problem, JsonNode content) {}

  /// Handles a request from another node. Runs on a virtual thread, so it may block.
  public interface Answerer<Q, A> {
    A answer(Q request) throws Exception;
  }

  /// A remote procedure that this node can call on other nodes, with a request of type `Q` and a
  /// response of type `A`.
  public final class Question<Q, A> {
    private final String name;
    private final Class<A> responseType;

    private Question(String name, Class<A> responseType) {
      this.name = name;
      this.responseType = responseType;
    }

    /// Sends the request to one node, and waits for the response.
    ///
    /// @throws ApiException if the node responds with an error
    /// @throws IOException if the node does not respond
    public A ask(String node, Q request) throws IOException {
      byte[] requestBytes =
          Json.MAPPER.writeValueAsBytes(new RpcRequest(name, Json.MAPPER.valueToTree(request)));
      try {
        RpcResponse response =
            reader().forType(RpcResponse.class).readValue(store.bus().ask(node, requestBytes));
        unresponsiveNodes.remove(node);
        if (response.problem != null) {
          throw ApiException.of(response.problem);
        }
        return reader().treeToValue(response.content, responseType);
      } catch (JacksonException e) {
        throw new IOException(node + " is still starting, or runs a different version", e);
      }
    }

    public NodeAnswers<A> askOthers(Q request, Duration timeout) {
      return askEach(others(), request, timeout);
    }

    /// Sends the request to the given nodes in parallel, and collects their responses.
    public NodeAnswers<A> askEach(Set<String> nodes, Q request, Duration timeout) {
      long startNanos = System.nanoTime();
      Map<String, Future<A>> pending = new TreeMap<>();
      for (String node : nodes) {
        var task = new FutureTask<>(() -> ask(node, request));
        Threads.light().name("relais-question").start(task);
        pending.put(node, task);
      }
      var responses = new TreeMap<String, A>();
      var refused = new TreeMap<String, ApiException>();
      List<String> missing = new ArrayList<>();
      pending.forEach(
          (node, response) -> {
            Duration wait =
                timeout.equals(SHORT_TIMEOUT) && unresponsiveNodes.contains(node)
                    ? UNRESPONSIVE_NODE_TIMEOUT
                    : timeout;
            long endNanos = startNanos + wait.toNanos();
            try {
              responses.put(node, response.get(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
            } catch (ExecutionException | TimeoutException e) {
              LOG.debug("{} did not respond to '{}': {}", node, name, e.toString());
              missing.add(node);
              if (e.getCause() instanceof ApiException failure) {
                refused.put(node, failure);
              } else if (e instanceof TimeoutException) {
                unresponsiveNodes.add(node);
              }
            } catch (InterruptedException e) {
              Thread.currentThread().interrupt();
              throw ApiException.unavailable("The node is stopping");
            }
          });
      return new NodeAnswers<>(responses, refused, missing.isEmpty() ? null : missing);
    }
  }

  private final Store store;
  private final Set<String> unresponsiveNodes = ConcurrentHashMap.newKeySet();
  private final Map<String, Answerer<JsonNode, ?>> handlers = new ConcurrentHashMap<>();

  public NodeRpc(Store store) {
    this.store = store;
  }

  public <Q, A> Question<Q, A> define(
      String name, Class<Q> requestType, Class<A> responseType, Answerer<Q, A> handler) {
    handlers.put(name, json -> handler.answer(reader().treeToValue(json, requestType)));
    return new Question<>(name, responseType);
  }

  /// Starts handling requests from other nodes. Call this after all functions have been registered
  /// with [#define].
  public void start() {
    store.bus().answerBy(this::answer);
  }

  private byte[] answer(byte[] requestBytes) {
    RpcResponse response;
    try {
      RpcRequest request = reader().forType(RpcRequest.class).readValue(requestBytes);
      Answerer<JsonNode, ?> handler = handlers.get(request.name);
      if (handler == null) {
        throw ApiException.notFound(
            "The node '%s' does not support '%s'".formatted(self(), request.name));
      }
      response = new RpcResponse(null, Json.MAPPER.valueToTree(handler.answer(request.content)));
    } catch (ApiException e) {
      response = new RpcResponse(e.problem(), Json.MAPPER.nullNode());
    } catch (Exception e) {
      LOG.error("Cannot handle a request from another node", e);
      response = new RpcResponse(ApiException.internal().problem(), Json.MAPPER.nullNode());
    }
    return Json.MAPPER.writeValueAsBytes(response);
  }

  public String self() {
    return store.node();
  }

  /// The name of this node, or null if there is no cluster.
  public @Nullable String nameInCluster() {
    return store.isShared() ? self() : null;
  }

  /// The current names of the other nodes.
  public Set<String> others() {
    return store.bus().nodes();
  }

  /// Returns the node that the caller has chosen with `?node=`, or null if the parameter is
  /// missing.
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

package io.relais.rest;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.DocumentCollection;
import io.relais.runtime.Clock;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Lets any node respond for the whole cluster, by forwarding a request to the node that can handle
/// it or by merging the responses of all nodes. The operation's [NodeScope] determines which is
/// done.
///
/// Owner: any thread that may block.
public final class CallForwarder {

  /// A request that is forwarded to another node. The node that received it from the client has
  /// already checked the caller's permissions.
  record Passed(
      Call.Origin origin,
      String operation,
      Map<String, String> path,
      Map<String, String> query,
      Caller caller,
      byte[] body) {}

  private final Administration broker;
  private final NodeRpc rpc;
  private final List<Operation> operations;
  private final NodeRpc.Question<Passed, JsonNode> calls;
  private final CatchUp catchUp;
  private final Versions versions;

  public CallForwarder(
      Administration broker,
      NodeRpc rpc,
      CatchUp catchUp,
      List<Operation> operations,
      Clock clock) {
    this.broker = broker;
    this.rpc = rpc;
    this.operations = List.copyOf(operations);
    this.calls = rpc.define("call", Passed.class, JsonNode.class, this::handleForwarded);
    this.catchUp = catchUp;
    versions =
        new Versions(
            broker.store().isShared()
                ? new DocumentCollection<>(broker, "edit-leases", Long.class)
                : null,
            broker.store()::logTimeMillis,
            clock);
  }

  /// Runs an operation on this node or on the nodes that its [NodeScope] selects.
  ///
  /// @return the object to send as JSON, or null for a response without a body
  @Nullable Object handle(Operation operation, Call call) throws Exception {
    if (broker.store().isShared() && operation.role() != null) {
      call.exchange().getResponseHeaders().set(ApiClient.NODE_HEADER, rpc.self());
    }
    if (operation.change() == Operation.Change.SHARED) {
      QuorumCheck.require(broker.store());
    }
    Object response = versions.handle(operation, call, () -> route(operation, call));
    if (operation.change() == Operation.Change.SHARED) {
      letLoopsCatchUp();
    }
    if (operation.change() != Operation.Change.NONE) {
      catchUp.awaitOthers();
    }
    return response;
  }

  private @Nullable Object route(Operation operation, Call call) throws Exception {
    NodeScope nodeScope = operation.place();
    if (nodeScope == null) {
      return operation.handler().handle(call);
    }
    String chosen = rpc.chosen(call);
    if (chosen != null || rpc.others().isEmpty()) {
      return handleOn(chosen, operation, call);
    }
    return switch (nodeScope) {
      case NodeScope.OfClient of -> {
        String clientId = of.clientId().apply(call);
        yield handleOn(
            clientId == null ? null : broker.clients().nodeOf(clientId), operation, call);
      }
      case NodeScope.OfNode of -> handleOn(of.node().apply(call), operation, call);
      case NodeScope.OnAll all -> {
        boolean reachesOthers = all.reachesOthers().test(call);
        var unused = operation.handler().handle(call);
        List<String> missing = reachesOthers ? null : forwardToOthers(operation, call).missing();
        if (missing != null) {
          throw ApiException.unavailable(
              "This worked on all nodes except %s; repeat the request when they are reachable again"
                  .formatted(String.join(", ", missing)));
        }
        yield null;
      }
      case NodeScope.Everywhere<?> all -> handleEverywhere(all, operation, call);
    };
  }

  /// @param node the node that handles the request, or null for this node
  private @Nullable Object handleOn(@Nullable String node, Operation operation, Call call)
      throws Exception {
    if (node == null || node.equals(rpc.self())) {
      return operation.handler().handle(call);
    }
    try {
      JsonNode response = calls.ask(node, toForwarded(operation, call));
      return response.isNull() ? null : response;
    } catch (IOException e) {
      throw ApiException.nodeNotResponding(node, e);
    }
  }

  /// Runs the operation on all nodes and merges the responses. This node runs it first, so an
  /// invalid request fails here before it reaches the other nodes.
  private <A> A handleEverywhere(NodeScope.Everywhere<A> all, Operation operation, Call call)
      throws Exception {
    A localResponse = Json.MAPPER.convertValue(operation.handler().handle(call), all.type());
    NodeAnswers<A> parts =
        forwardToOthers(operation, call)
            .map(json -> NodeRpc.reader().forType(all.type()).readValue(json));
    return all.merge().apply(parts.with(rpc.self(), localResponse), call);
  }

  private NodeAnswers<JsonNode> forwardToOthers(Operation operation, Call call) {
    Duration timeout =
        operation.method().equals("GET") ? NodeRpc.SHORT_TIMEOUT : NodeRpc.LONG_TIMEOUT;
    NodeAnswers<JsonNode> others = calls.askOthers(toForwarded(operation, call), timeout);
    if (!operation.readOnly() && !others.refused().isEmpty()) {
      String node = others.refused().firstKey();
      throw others
          .refused()
          .firstEntry()
          .getValue()
          .withDetailPrefix("This worked on '%s', but not on '%s': ".formatted(rpc.self(), node));
    }
    return others;
  }

  private static Passed toForwarded(Operation operation, Call call) {
    return new Passed(
        call.origin(), name(operation), call.paths(), call.queries(), call.caller(), call.body());
  }

  private static String name(Operation operation) {
    return operation.method() + " " + operation.path().text();
  }

  /// Waits until all loops have run their pending tasks. A change to users, access rules or bans is
  /// applied to connected clients by a task on their loop. Waiting for that task ensures that the
  /// change applies to every packet that a client sends after the API has responded.
  private void letLoopsCatchUp() {
    for (int loop = 0; loop < broker.measurements().loops(); loop++) {
      var unused = BrokerAnswers.await(broker.measurements().reach(loop));
    }
  }

  // ---- handling forwarded requests

  private JsonNode handleForwarded(Passed forwarded) throws Exception {
    for (Operation operation : operations) {
      if (operation.place() != null && name(operation).equals(forwarded.operation)) {
        if (operation.role() != null) {
          forwarded.caller.needs(operation.role(), operation.scope());
        }
        if (operation.change() == Operation.Change.SHARED) {
          QuorumCheck.require(broker.store());
        }
        var query = new HashMap<>(forwarded.query);
        query.put("node", rpc.self());
        var call =
            new Call(forwarded.origin, forwarded.path, query, forwarded.caller, forwarded.body);
        Object response = operation.handler().handle(call);
        return response == null ? Json.MAPPER.nullNode() : Json.MAPPER.valueToTree(response);
      }
    }
    throw ApiException.notFound(
        "The node %s does not support %s".formatted(rpc.self(), forwarded.operation));
  }
}

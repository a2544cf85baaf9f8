package io.relais.rest;

import io.relais.api.ApiClient;
import io.relais.api.Json;
import io.relais.broker.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.runtime.problem.ApiException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Lets each node of a cluster answer for all: it passes calls on to the node that knows the
/// answer, or merges the answers of all nodes. The [NodeScope] of an operation says which.
///
/// Owner: any thread that may wait.
public final class CallForwarder {

  /// A call for another node. The node that got it from the client has checked the caller's rights.
  record Passed(
      Call.Origin origin,
      String operation,
      Map<String, String> path,
      Map<String, String> query,
      Caller caller,
      byte[] body) {}

  private final Administration broker;
  private final NodeRpc questions;
  private final List<Operation> operations;
  private final NodeRpc.Question<Passed, JsonNode> calls;
  private final CatchUp catchUp;

  public CallForwarder(
      Administration broker, NodeRpc rpc, CatchUp catchUp, List<Operation> operations) {
    this.broker = broker;
    this.questions = rpc;
    this.operations = List.copyOf(operations);
    this.calls = rpc.define("call", Passed.class, JsonNode.class, this::answer);
    this.catchUp = catchUp;
  }

  /// @return the answer, as from the handler of the operation
  @Nullable Object handle(Operation operation, Call call) throws Exception {
    if (broker.store().isShared() && operation.role() != null) {
      call.exchange().getResponseHeaders().set(ApiClient.NODE_HEADER, questions.self());
    }
    if (operation.change() == Operation.Change.SHARED) {
      QuorumCheck.require(broker.store());
    }
    Object response = route(operation, call);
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
    String chosen = questions.chosen(call);
    if (chosen != null || questions.others().isEmpty()) {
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
        List<String> missing = reachesOthers ? null : askOthers(operation, call).missing();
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

  /// @param node null: this one
  private @Nullable Object handleOn(@Nullable String node, Operation operation, Call call)
      throws Exception {
    if (node == null || node.equals(questions.self())) {
      return operation.handler().handle(call);
    }
    try {
      JsonNode response = calls.ask(node, passed(operation, call));
      return response.isNull() ? null : response;
    } catch (IOException e) {
      throw ApiException.silent(node, e);
    }
  }

  /// This node goes first, so the others never get a call with mistakes.
  private <A> A handleEverywhere(NodeScope.Everywhere<A> all, Operation operation, Call call)
      throws Exception {
    A localResponse = Json.MAPPER.convertValue(operation.handler().handle(call), all.type());
    NodeAnswers<A> parts =
        askOthers(operation, call)
            .map(json -> NodeRpc.reader().forType(all.type()).readValue(json));
    return all.merge().apply(parts.with(questions.self(), localResponse), call);
  }

  private NodeAnswers<JsonNode> askOthers(Operation operation, Call call) {
    Duration timeout =
        operation.method().equals("GET") ? NodeRpc.SHORT_TIMEOUT : NodeRpc.LONG_TIMEOUT;
    NodeAnswers<JsonNode> others = calls.askOthers(passed(operation, call), timeout);
    if (!operation.readOnly() && !others.refused().isEmpty()) {
      String node = others.refused().firstKey();
      throw others
          .refused()
          .firstEntry()
          .getValue()
          .after("This worked on '%s', but not on '%s': ".formatted(questions.self(), node));
    }
    return others;
  }

  private static Passed passed(Operation operation, Call call) {
    return new Passed(
        call.origin(), name(operation), call.paths(), call.queries(), call.caller(), call.body());
  }

  private static String name(Operation operation) {
    return operation.method() + " " + operation.path().text();
  }

  /// A change of users, rules or bans reaches connected clients as a task on their loop. A packet
  /// that they send after the answer must not come before that task.
  private void letLoopsCatchUp() {
    for (int loop = 0; loop < broker.measurements().loops(); loop++) {
      var unused = BrokerAnswers.await(broker.measurements().reach(loop));
    }
  }

  // ---- answering

  private JsonNode answer(Passed forwarded) throws Exception {
    for (Operation operation : operations) {
      if (operation.place() != null && name(operation).equals(forwarded.operation)) {
        if (operation.role() != null) {
          forwarded.caller.needs(operation.role(), operation.scope());
        }
        if (operation.change() == Operation.Change.SHARED) {
          QuorumCheck.require(broker.store());
        }
        var query = new HashMap<>(forwarded.query);
        query.put("node", questions.self());
        var call =
            new Call(forwarded.origin, forwarded.path, query, forwarded.caller, forwarded.body);
        Object response = operation.handler().handle(call);
        return response == null ? Json.MAPPER.nullNode() : Json.MAPPER.valueToTree(response);
      }
    }
    throw ApiException.notFound(
        "The node %s does not support %s".formatted(questions.self(), forwarded.operation));
  }
}

package io.relais.admin.endpoints;

import io.relais.admin.trace.WaitingEntries;
import io.relais.api.Items;
import io.relais.api.PastMessage;
import io.relais.api.Role;
import io.relais.broker.access.Client;
import io.relais.broker.administration.History;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.trace.MessageTrace;
import io.relais.protocol.Topics;
import io.relais.rest.Call;
import io.relais.rest.ListOrder;
import io.relais.rest.NodeRpc;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The endpoints for recent messages.
public final class PastMessageEndpoints {
  private static final Pattern ID = Pattern.compile("\\d+-\\d+-(.+)");

  private final History history;
  private final NodeRpc rpc;

  public PastMessageEndpoints(History history, NodeRpc rpc) {
    this.rpc = rpc;
    this.history = history;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/explain/messages", Role.OPERATOR, "List recent messages, newest first")
        .query("clientId", String.class, "Only messages from this publisher")
        .query("topic", String.class, "Only messages on topics that match this filter")
        .query(
            "outcome",
            String.class,
            "Only messages with this outcome: delivered, queued, no-subscriber, denied or dropped")
        .givesPageOf(PastMessage.class)
        .of(NodeScope.paged(PastMessage.class, ListOrder.descending(PastMessage::id)))
        .handler(this::list);
    operations
        .get(
            "/api/v1/explain/messages/{id}",
            Role.OPERATOR,
            "Explain what happened to a message, and why")
        .gives(PastMessage.class)
        .of(new NodeScope.OfNode(this::nodeOf))
        .handler(this::show);
  }

  private Items<PastMessage> list(Call call) {
    String clientId = call.query("clientId");
    String filter = call.query("topic");
    new FieldCheck()
        .none("topic", filter == null ? null : Topics.problemWithFilter(filter))
        .throwIfAny();
    String cursor = call.cursor();
    MessageTrace.Ending outcome = call.choice("outcome", MessageTrace.Ending.class);
    List<MessageTrace> found =
        BrokerAnswers.await(
            history.traces(
                trace ->
                    (clientId == null || clientId.equals(trace.clientId()))
                        && (filter == null || Topics.matches(filter, trace.topic()))
                        && (outcome == null || outcome == trace.ending())
                        && (cursor == null || id(trace).compareTo(cursor) < 0),
                call.limit() + 1));
    return Pages.first(found, call, this::id, trace -> toApi(trace, false));
  }

  private PastMessage show(Call call) {
    String id = call.path("id");
    List<MessageTrace> found =
        BrokerAnswers.await(history.traces(trace -> id(trace).equals(id), 1));
    if (found.isEmpty()) {
      throw ApiException.notFound(
          "The node has no record of the message '%s'; traces.messages sets how many messages it keeps"
              .formatted(id));
    }
    return toApi(found.getFirst(), true);
  }

  /// Returns the ID of a traced message. The IDs sort by time. In a cluster, they end with the node
  /// name.
  private String id(MessageTrace trace) {
    String node = rpc.nameInCluster();
    return "%016d-%03d%s".formatted(trace.micros(), trace.loop(), node == null ? "" : "-" + node);
  }

  private @Nullable String nodeOf(Call call) {
    Matcher id = ID.matcher(call.path("id"));
    return id.matches() && rpc.others().contains(id.group(1)) ? id.group(1) : null;
  }

  private PastMessage toApi(MessageTrace trace, boolean withSteps) {
    List<PastMessage.Step> steps =
        withSteps
            ? trace.steps().stream()
                .map(
                    step ->
                        new PastMessage.Step(
                            step.micros(), step.step(), step.outcome(), step.detail()))
                .toList()
            : null;
    Client publisher = trace.client();
    return new PastMessage(
        id(trace),
        WaitingEntries.time(trace.micros()),
        trace.clientId(),
        trace.topic(),
        trace.qos(),
        trace.retain(),
        trace.packetId() == 0 ? null : trace.packetId(),
        trace.payloadBytes(),
        trace.ending().label(),
        steps,
        rpc.self(),
        publisher == null ? null : publisher.username(),
        publisher == null ? null : Client.written(publisher.address()),
        publisher == null ? null : publisher.listener());
  }
}

package io.relais.admin.endpoints;

import static java.util.Objects.requireNonNull;

import io.relais.api.Items;
import io.relais.api.NamedQueue;
import io.relais.api.QueuedMessage;
import io.relais.api.ReplayStream;
import io.relais.api.Role;
import io.relais.broker.administration.Administration;
import io.relais.broker.administration.ReplayStreams;
import io.relais.broker.control.BrokerAnswers;
import io.relais.cluster.Store;
import io.relais.protocol.SubscriptionFilter;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.Caller;
import io.relais.rest.ListOrder;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.ClusterFormats;
import io.relais.storage.KeptQueue;
import io.relais.storage.StoredQueue;
import io.relais.storage.StreamState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;

/// Lists `$queue` queues and replay streams (stored messages that clients can read again), and
/// deletes queues.
public final class QueueEndpoints {
  private final Administration broker;
  private final AuditLog audit;

  public QueueEndpoints(Administration broker, AuditLog audit) {
    this.broker = broker;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/queues", Role.VIEWER, "List queues, with their messages and consumers")
        .givesPageOf(NamedQueue.class)
        .handler(this::queues);
    operations
        .get(
            "/api/v1/queues/{name}/messages",
            Role.OPERATOR,
            "List the messages of a queue, in order; an API key also needs the subscribe:read scope")
        .query("filter", String.class, "The queue's topic filter, if several queues have this name")
        .givesPageOf(QueuedMessage.class)
        .handler(this::messages);
    operations
        .get(
            "/api/v1/queues/{name}/consumers",
            Role.VIEWER,
            "List the connected consumers of a queue; an API key also needs the clients:read scope")
        .query("filter", String.class, "The queue's topic filter, if several queues have this name")
        .givesPageOf(NamedQueue.Consumer.class)
        .of(
            NodeScope.paged(
                NamedQueue.Consumer.class, ListOrder.ascending(NamedQueue.Consumer::clientId)))
        .handler(this::consumers);
    operations
        .delete(
            "/api/v1/queues/{name}",
            Role.OPERATOR,
            "Delete a queue with its messages, and disconnect its consumers")
        .query("filter", String.class, "The queue's topic filter, if several queues have this name")
        .query(
            "share",
            boolean.class,
            "true: delete the queue and the stored subscriptions of the shared group with this name."
                + " No member may be connected")
        .does(this::delete);
    operations
        .get("/api/v1/streams", Role.VIEWER, "List the streams that clients can replay")
        .givesPageOf(ReplayStream.class)
        .of(NodeScope.summed(ReplayStream.class, ReplayStream::name, QueueEndpoints::sum))
        .handler(
            call ->
                new Items<>(
                    BrokerAnswers.await(broker.streams().list()).stream()
                        .map(QueueEndpoints::stream)
                        .toList(),
                    null));
  }

  private Items<NamedQueue> queues(Call call) {
    var all = new TreeMap<String, NamedQueue>();
    BrokerAnswers.await(broker.queues().list())
        .forEach(stored -> all.put(stored.filter().text(), queue(stored)));
    return Pages.of(all.navigableKeySet(), call, all::get);
  }

  private NamedQueue queue(KeptQueue stored) {
    SubscriptionFilter filter = stored.filter();
    return new NamedQueue(
        requireNonNull(filter.group()),
        filter.filter(),
        stored.messages(),
        stored.bytes(),
        broker.queues().consumers(filter),
        broker.queues().isConfigured(filter));
  }

  private KeptQueue namedQueue(Call call) {
    return chosen(call, BrokerAnswers.await(broker.queues().list()), KeptQueue::filter);
  }

  private Items<QueuedMessage> messages(Call call) {
    call.caller().needs(Role.OPERATOR, Caller.PAYLOADS);
    SubscriptionFilter queue = namedQueue(call).filter();
    return new QueuePages(broker.store())
        .read(call, (from, limit) -> broker.queues().read(queue, from, limit));
  }

  private Items<NamedQueue.Consumer> consumers(Call call) {
    call.caller().needs(Role.VIEWER, "clients:read");
    return Pages.of(
        new TreeSet<>(broker.queues().localConsumers(namedQueue(call).filter())),
        call,
        clientId -> new NamedQueue.Consumer(clientId, broker.store().node()));
  }

  private void delete(Call call) {
    if (call.flag("share")) {
      deleteGroupQueue(call);
    } else {
      deleteNamedQueue(call);
    }
  }

  private void deleteNamedQueue(Call call) {
    String name = call.path("name");
    KeptQueue found = namedQueue(call);
    NamedQueue before = queue(found);
    if (before.configured()) {
      List<String> nodes = broker.queues().configuringNodes(found.filter());
      throw ApiException.conflict(
          "The queue is configured; remove queues.%s from the configuration first%s"
              .formatted(
                  name,
                  nodes.isEmpty()
                      ? ""
                      : ". It is on "
                          + String.join(", ", nodes)
                          + ", and a node that is down must be started or removed"));
    }
    BrokerAnswers.await(broker.queues().delete(found.filter()));
    audit.note(call, before, null);
  }

  private void deleteGroupQueue(Call call) {
    StoredQueue found =
        chosen(
            call,
            BrokerAnswers.await(broker.queues().ofGroup(call.path("name"))),
            queue -> requireNonNull(queue.filter()));
    SubscriptionFilter filter = requireNonNull(found.filter());
    if (broker.store().format() < ClusterFormats.NINTH) {
      throw ApiException.conflict(
          "The queue of a shared group cannot be deleted yet: " + Store.NOT_FINALIZED);
    }
    if (broker.queues().consumers(filter) > 0) {
      throw ApiException.conflict(
          "The group has connected members. Disconnect them, or remove their subscriptions, first");
    }
    BrokerAnswers.await(broker.queues().delete(filter));
    audit.note(call, Map.of("filter", filter.text(), "messages", found.messages()), null);
  }

  /// Returns the one queue that has the request's name and filter.
  private static <T> T chosen(Call call, List<T> queues, Function<T, SubscriptionFilter> filterOf) {
    String name = call.path("name");
    String filter = call.query("filter");
    List<T> found =
        queues.stream()
            .filter(queue -> name.equals(filterOf.apply(queue).group()))
            .filter(queue -> filter == null || filter.equals(filterOf.apply(queue).filter()))
            .toList();
    if (found.isEmpty()) {
      throw ApiException.notFound(
          "There is no queue '" + name + (filter == null ? "'" : "' with this filter"));
    }
    if (found.size() > 1) {
      throw ApiException.conflict(
          "%d queues have the name '%s'. Choose one with --filter (in the API: ?filter=)"
              .formatted(found.size(), name));
    }
    return found.getFirst();
  }

  private static ReplayStream stream(ReplayStreams.Status status) {
    StreamState state = status.state();
    return new ReplayStream(
        status.name(),
        state.filter(),
        state.next() - state.first(),
        state.bytes(),
        state.first(),
        state.next(),
        status.consumers());
  }

  /// Merges two nodes' reports of a replay stream (stored messages that clients can read again).
  /// Each node has a copy of the stream, so the newer copy is used. Each node counts only its own
  /// clients that read the stream, so those counts are added up.
  private static ReplayStream sum(ReplayStream left, ReplayStream right) {
    ReplayStream newer = left.nextOffset() < right.nextOffset() ? right : left;
    return new ReplayStream(
        newer.name(),
        newer.filter(),
        newer.messages(),
        newer.bytes(),
        newer.firstOffset(),
        newer.nextOffset(),
        left.consumers() + right.consumers());
  }
}

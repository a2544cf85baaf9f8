package io.relais.admin.endpoints;

import io.relais.admin.trace.RemoteWatches;
import io.relais.admin.trace.WaitingEntries;
import io.relais.api.Items;
import io.relais.api.Role;
import io.relais.api.TimelineEntry;
import io.relais.broker.administration.History;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.trace.Watch;
import io.relais.rest.Call;
import io.relais.rest.EventStream;
import io.relais.rest.ListOrder;
import io.relais.rest.NodeAnswers;
import io.relais.rest.NodeRpc;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/// The endpoints for a client's packets: a list of past packets, and a live stream of new packets.
/// They query all nodes, because a client can move from one node to another.
public final class TimelineEndpoints {
  static final int PAYLOAD_BYTES_MAX = 65_536;

  private static final long FETCH_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
  private static final ListOrder<TimelineEntry> OLDEST_FIRST =
      ListOrder.ascending(TimelineEndpoints::id);

  private final History history;
  private final NodeRpc rpc;
  private final NodeRpc.Question<RemoteWatches.Fetch, RemoteWatches.Batch> remoteEntries;
  private final EventStream.Slots slots =
      new EventStream.Slots(20, "timelines are already being followed");

  public TimelineEndpoints(History history, NodeRpc rpc, RemoteWatches watches) {
    this.history = history;
    this.rpc = rpc;
    this.remoteEntries =
        rpc.define(
            "timeline", RemoteWatches.Fetch.class, RemoteWatches.Batch.class, watches::fetch);
  }

  public void addTo(Operations operations) {
    operations
        .get(
            "/api/v1/clients/{clientId}/timeline",
            Role.OPERATOR,
            "Show a client's recent activity, oldest first")
        .givesPageOf(TimelineEntry.class)
        .of(NodeScope.paged(TimelineEntry.class, OLDEST_FIRST))
        .handler(this::timeline);
    operations
        .get(
            "/api/v1/clients/{clientId}/timeline/live",
            Role.OPERATOR,
            "Follow a client's activity as server-sent events; the client does not have to be connected")
        .query("payloadBytes", int.class, "Bytes to show of each payload, up to 65536; default 0")
        .givesOther("text/event-stream")
        .does(this::live);
  }

  private Items<TimelineEntry> timeline(Call call) {
    return OLDEST_FIRST.page(
        BrokerAnswers.await(history.timeline(call.path("clientId"))).stream()
            .map(entry -> WaitingEntries.toApi(entry, 0, rpc.nameInCluster())),
        call);
  }

  /// Returns an ID that sorts a client's recorded packets and events by time. The ID is unique,
  /// because it also identifies the connection, and two records of one connection never have the
  /// same time.
  private static String id(TimelineEntry entry) {
    return "%019d %s %s"
        .formatted(
            ChronoUnit.MICROS.between(Instant.EPOCH, entry.time()), entry.node(), entry.address());
  }

  private void live(Call call) throws IOException, InterruptedException {
    String clientId = call.path("clientId");
    int payloadBytes = call.number("payloadBytes", 0, 0, PAYLOAD_BYTES_MAX);
    call.caller().needsForPayloads(payloadBytes);
    var waiting = new WaitingEntries();
    Watch watch = Watch.client(clientId, payloadBytes, waiting);
    try (var unused = slots.take(call)) {
      var unused2 = BrokerAnswers.await(history.watch(watch));
      send(call, new RemoteWatches.Fetch(UUID.randomUUID(), clientId, payloadBytes), waiting);
    } finally {
      var unused2 = history.unwatch(watch);
    }
  }

  private void send(Call call, RemoteWatches.Fetch fetch, WaitingEntries waiting)
      throws IOException, InterruptedException {
    // Make all nodes start recording the client's packets before the streamed response begins.
    NodeAnswers<RemoteWatches.Batch> others = remoteEntries.askOthers(fetch, NodeRpc.LONG_TIMEOUT);
    long droppedElsewhere = 0;
    try (EventStream events = EventStream.begin(call, "watching")) {
      while (events.shouldContinue()) {
        for (RemoteWatches.Batch batch : others.answers()) {
          for (TimelineEntry entry : batch.entries()) {
            events.send("packet", entry);
          }
          droppedElsewhere += batch.dropped();
        }
        events.reportMissingNodes(others.missing());
        events.reportDropped(waiting.dropped() + droppedElsewhere);
        events.flush();
        sendLocalEntries(events, fetch.payloadBytes(), waiting);
        others = remoteEntries.askOthers(fetch, NodeRpc.SHORT_TIMEOUT);
      }
    }
  }

  /// Streams the client's packets that this node records, until it is time to poll the other nodes
  /// again.
  private void sendLocalEntries(EventStream events, int payloadBytes, WaitingEntries waiting)
      throws IOException, InterruptedException {
    long endNanos = System.nanoTime() + FETCH_NANOS;
    for (long left; (left = endNanos - System.nanoTime()) > 0; ) {
      var entry = waiting.next(left);
      if (entry != null) {
        events.send("packet", WaitingEntries.toApi(entry, payloadBytes, rpc.nameInCluster()));
      }
      if (waiting.isEmpty()) {
        events.flush();
      }
    }
  }
}

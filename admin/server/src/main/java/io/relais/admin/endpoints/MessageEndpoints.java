package io.relais.admin.endpoints;

import io.relais.api.Items;
import io.relais.api.PublishRequest;
import io.relais.api.PublishResult;
import io.relais.api.Retained;
import io.relais.api.RetainedCount;
import io.relais.api.Role;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.Audience;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.Deliveries;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.routing.Tap;
import io.relais.broker.settings.AckLevel;
import io.relais.node.feature.MessageInspector;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.Topics;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.EventStream;
import io.relais.rest.Operation;
import io.relais.rest.Operations;
import io.relais.rest.Payloads;
import io.relais.rest.QuorumCheck;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Message;
import io.relais.storage.State.RetainedPage;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The endpoints for publishing, subscribing and retained messages.
public final class MessageEndpoints {
  private static final int WAITING_MAX = 1_000;
  private static final long WAITING_BYTES_MAX = 8 << 20;

  /// The maximum total size of the messages that are waiting to be sent to HTTP subscribers
  /// (server-sent events).
  private static final long ALL_WAITING_BYTES_MAX = 128 << 20;

  private static final int RETAINED_PAGE_SIZE = 1_000;
  private static final int RETAINED_MAX = 100_000;

  private final Administration broker;
  private final AuditLog audit;
  private final ClusterAudience audience;
  private final List<MessageInspector> inspectors;
  private final EventStream.Slots slots = new EventStream.Slots(100, "streams are already open");

  public MessageEndpoints(
      Administration broker,
      AuditLog audit,
      ClusterAudience audience,
      List<MessageInspector> inspectors) {
    this.inspectors = inspectors;
    this.audience = audience;
    this.broker = broker;
    this.audit = audit;
  }

  public void addTo(Operations operations) {
    operations
        .post(
            "/api/v1/publish", Role.OPERATOR, "Publish a message; access rules do not apply to it")
        .takes(PublishRequest.class)
        .gives(PublishResult.class)
        .changes(Operation.Change.NONE)
        .handler(this::publish);
    operations
        .get("/api/v1/subscribe", Role.OPERATOR, "Receive messages as server-sent events")
        .query("filter", String.class, "Topic filter; required")
        .requires("filter")
        .query("qos", int.class, "Maximum QoS; default 2")
        .query(
            "retainedMax",
            int.class,
            "The most retained messages to send first: 1 to 100000, default 1000. If it is set, a `retained` event follows them, and says whether they were `complete`")
        .query(
            "decode",
            boolean.class,
            "Whether binary payloads are also returned as JSON, in `decoded`")
        .givesOther("text/event-stream")
        .does(this::subscribe);
    operations
        .get("/api/v1/retained", Role.VIEWER, "List retained messages, by topic")
        .query("filter", String.class, "Topic filter; default #")
        .givesPageOf(Retained.class)
        .handler(this::retained);
    operations
        .get("/api/v1/retained/count", Role.VIEWER, "Count retained messages")
        .query("filter", String.class, "Topic filter; default #")
        .gives(RetainedCount.class)
        .handler(this::countRetained);
    operations
        .delete(
            "/api/v1/retained",
            Role.OPERATOR,
            "Remove the retained message of a topic, or all that match a filter")
        .query("topic", String.class, "Topic")
        .query("filter", String.class, "Topic filter, instead of a topic")
        .does(this::dropRetained);
  }

  private PublishResult publish(Call call) throws InterruptedException {
    Message message =
        PublishRequests.toMessage(
            call.body(PublishRequest.class), broker.store().logTimeMillis(), new FieldCheck());
    String topic = message.topic();
    int qos = message.qos();
    boolean isDelayed = topic.startsWith(DelayedTopic.PREFIX);
    if (qos > 0 || message.retain() || isDelayed) {
      QuorumCheck.require(broker.store());
    }
    Audience found = audience.of(topic);
    Deliveries deliveries = isDelayed ? null : Deliveries.of(broker, found, message, null);
    AckLevel level = BrokerAnswers.await(broker.messages().publish(message));
    return deliveries == null
        ? new PublishResult(0, level.label(), found.missing(), "delayed", 0)
        : new PublishResult(
            found.count(),
            level.label(),
            found.missing(),
            deliveries.outcome(),
            deliveries.missed());
  }

  // ---- subscribing

  /// The buffer of messages that are waiting to be sent to one HTTP subscriber as server-sent
  /// events.
  private static final class Stream implements Tap {
    final EventStream.Slots slots;
    final BlockingQueue<Message> waiting = new ArrayBlockingQueue<>(WAITING_MAX);
    final AtomicLong bytes = new AtomicLong();
    final AtomicLong dropped = new AtomicLong();

    Stream(EventStream.Slots slots) {
      this.slots = slots;
    }

    private long bytesMax() {
      return Math.min(WAITING_BYTES_MAX, ALL_WAITING_BYTES_MAX / Math.max(1, slots.taken()));
    }

    @Override
    public void offer(Message message) {
      if (bytes.get() + message.bytes() > bytesMax() || !waiting.offer(message)) {
        dropped.incrementAndGet();
      } else {
        bytes.addAndGet(message.bytes());
      }
    }

    /// @return the next message, or null if none arrived within the poll interval
    @Nullable Message next() throws InterruptedException {
      Message next = waiting.poll(EventStream.POLL_INTERVAL_NANOS, TimeUnit.NANOSECONDS);
      if (next != null) {
        bytes.addAndGet(-next.bytes());
      }
      return next;
    }
  }

  private void subscribe(Call call) throws IOException, InterruptedException {
    String filter = call.query("filter");
    var check = new FieldCheck();
    String topicFilter = check.present("filter", filter, "");
    check.none("filter", filter == null ? null : Topics.problemWithFilter(topicFilter));
    check.throwIfAny();
    int qosMax = call.number("qos", 2, 0, 2);
    int retainedMax = call.number("retainedMax", RETAINED_PAGE_SIZE, 1, RETAINED_MAX);
    var stream = new Stream(slots);
    try (var unused = slots.take(call)) {
      broker.messages().tap(topicFilter, stream);
      BrokerAnswers.await(broker.messages().afterAllKnow());
      send(call, topicFilter, qosMax, retainedMax, stream);
    } finally {
      broker.messages().untap(topicFilter, stream);
    }
  }

  private void send(Call call, String filter, int qosMax, int retainedMax, Stream stream)
      throws IOException, InterruptedException {
    List<MessageInspector.Viewer> viewers =
        call.flag("decode")
            ? inspectors.stream().map(MessageInspector::newViewer).toList()
            : List.of();
    try (EventStream events = EventStream.begin(call, "listening to " + filter)) {
      String after = null;
      int left = retainedMax;
      do {
        RetainedPage retained =
            BrokerAnswers.await(
                broker.messages().retained(filter, after, Math.min(left, RETAINED_PAGE_SIZE)));
        for (int i = 0; i < retained.messages().size(); i++) {
          events.send(
              "message",
              toApi(
                  retained.messages().get(i),
                  broker.store().calendar().toInstant(retained.storedAtMillis()[i]),
                  qosMax,
                  viewers));
        }
        left -= retained.messages().size();
        after = retained.next();
      } while (after != null && left > 0 && events.shouldContinue());
      if (call.query("retainedMax") != null) {
        events.send("retained", Map.of("complete", after == null));
      }
      events.flush();
      for (Message message = stream.next(); events.shouldContinue(); message = stream.next()) {
        if (message != null) {
          events.send("message", toApi(message, null, qosMax, viewers));
        }
        events.reportDropped(stream.dropped.get());
        if (stream.waiting.isEmpty()) {
          events.flush();
        }
      }
    }
  }

  /// @param retainedAt when the retained message was stored, or null for a live message
  private io.relais.api.Message toApi(
      Message message,
      @Nullable Instant retainedAt,
      int qosMax,
      List<MessageInspector.Viewer> viewers) {
    MessageInspector.View decoded =
        viewers.stream()
            .map(viewer -> viewer.view(message))
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(null);
    Payloads.EncodedPayload payload = Payloads.encode(message.payload());
    return new io.relais.api.Message(
        message.topic(),
        payload.payload(),
        payload.encoding(),
        Math.min(message.qos(), qosMax),
        retainedAt != null,
        retainedAt == null ? Instant.now() : retainedAt,
        message.publisher(),
        decoded == null ? null : decoded.json(),
        decoded == null ? null : decoded.format(),
        Payloads.properties(message, broker.store().logTimeMillis()),
        retainedAt == null && message.retain() ? Boolean.TRUE : null);
  }

  // ---- retained

  private static String retainedFilter(Call call) {
    String filter = Objects.requireNonNullElse(call.query("filter"), "#");
    new FieldCheck().none("filter", Topics.problemWithFilter(filter)).throwIfAny();
    return filter;
  }

  private RetainedCount countRetained(Call call) {
    String filter = retainedFilter(call);
    long count = 0;
    String after = null;
    do {
      RetainedPage page =
          BrokerAnswers.await(broker.messages().retained(filter, after, RETAINED_PAGE_SIZE));
      count += page.messages().size();
      after = page.next();
    } while (after != null);
    return new RetainedCount(count);
  }

  private Items<Retained> retained(Call call) {
    String topicFilter = retainedFilter(call);
    RetainedPage page =
        BrokerAnswers.await(broker.messages().retained(topicFilter, call.cursor(), call.limit()));
    List<Retained> items = new ArrayList<>();
    for (int i = 0; i < page.messages().size(); i++) {
      Message message = page.messages().get(i);
      Payloads.EncodedPayload payload = Payloads.encode(message.payload());
      items.add(
          new Retained(
              message.topic(),
              payload.payload(),
              payload.encoding(),
              message.qos(),
              broker.store().calendar().toInstant(page.storedAtMillis()[i])));
    }
    return new Items<>(items, Call.cursor(page.next()));
  }

  private void dropRetained(Call call) {
    String topic = call.query("topic");
    String filter = call.query("filter");
    var check = new FieldCheck();
    check.require(
        (topic == null) != (filter == null), "topic", "needs a topic or a filter, but not both");
    check.none("topic", topic == null ? null : Topics.problemWithName(topic));
    check.none("filter", filter == null ? null : Topics.problemWithFilter(filter));
    check.throwIfAny();
    if (topic != null) {
      if (BrokerAnswers.await(broker.messages().retained(topic, null, 1)).messages().isEmpty()) {
        throw ApiException.notFound("There is no retained message on '" + topic + "'");
      }
      BrokerAnswers.await(dropRetained(topic));
      audit.note(call, Map.of("topic", topic), null);
    } else if (filter != null) {
      long removed = dropAllRetained(filter);
      audit.note(call, Map.of("filter", filter, "removed", removed), null);
    }
  }

  private CompletableFuture<?> dropRetained(String topic) {
    return broker.messages().publish(Message.of(topic, new byte[0], 1, true));
  }

  /// Removes the matching retained messages page by page, in topic order. A message that is
  /// retained in the meantime is therefore also removed, if its topic is on a later page.
  private long dropAllRetained(String filter) {
    long removed = 0;
    String after = null;
    do {
      RetainedPage page =
          BrokerAnswers.await(broker.messages().retained(filter, after, RETAINED_PAGE_SIZE));
      List<CompletableFuture<?>> dropped = new ArrayList<>();
      for (Message message : page.messages()) {
        dropped.add(dropRetained(message.topic()));
      }
      for (CompletableFuture<?> removal : dropped) {
        var unused = BrokerAnswers.await(removal);
        removed++;
      }
      after = page.next();
    } while (after != null);
    return removed;
  }
}

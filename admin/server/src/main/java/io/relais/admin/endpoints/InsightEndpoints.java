package io.relais.admin.endpoints;

import io.relais.admin.monitor.Sums;
import io.relais.admin.monitor.TopicWatch;
import io.relais.api.DelayedMessage;
import io.relais.api.InFlightMessage;
import io.relais.api.Items;
import io.relais.api.KeptSession;
import io.relais.api.Role;
import io.relais.api.SlowSubscriber;
import io.relais.api.Topic;
import io.relais.api.TopicMetrics;
import io.relais.api.TopicMetricsRequest;
import io.relais.broker.administration.Administration;
import io.relais.broker.administration.Subscriptions;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.control.FieldCheck;
import io.relais.broker.view.FilterState;
import io.relais.broker.view.InFlight;
import io.relais.broker.view.Page;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.Topics;
import io.relais.rest.AuditLog;
import io.relais.rest.Call;
import io.relais.rest.ListOrder;
import io.relais.rest.NodeRpc;
import io.relais.rest.NodeScope;
import io.relais.rest.Operations;
import io.relais.rest.Pages;
import io.relais.rest.Payloads;
import io.relais.runtime.problem.ApiException;
import io.relais.storage.Command;
import io.relais.storage.QueueEntry;
import io.relais.storage.SessionUser;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The endpoints for slow subscribers, message counts by topic, topic filters, stored sessions and
/// delayed messages.
public final class InsightEndpoints {
  private static final int IN_FLIGHT_MAX = 65_535;
  private static final String BY_LATENCY = "latency";
  private static final String BY_GROWTH = "growth";

  private final Administration broker;
  private final TopicWatch topics;
  private final AuditLog audit;

  private final NodeRpc.Question<Boolean, Boolean> forgetSlow;

  public InsightEndpoints(Administration broker, TopicWatch topics, AuditLog audit, NodeRpc rpc) {
    this.broker = broker;
    this.topics = topics;
    this.audit = audit;

    this.forgetSlow =
        rpc.define("forget-slow", Boolean.class, Boolean.class, unused -> forgetSlowHere());
  }

  public void addTo(Operations operations) {
    operations
        .get("/api/v1/slow-subscribers", Role.VIEWER, "List slow subscribers, slowest first")
        .query("by", String.class, "Sort by latency (default) or by queue growth")
        .givesPageOf(SlowSubscriber.class)
        .of(NodeScope.listed(SlowSubscriber.class, this::slowest))
        .handler(this::slow);
    operations
        .delete("/api/v1/slow-subscribers", Role.OPERATOR, "Clear the list of slow subscribers")
        .does(this::forgetSlow);
    operations
        .get("/api/v1/topic-metrics", Role.VIEWER, "List message counts by topic filter")
        .givesPageOf(TopicMetrics.class)
        .of(
            NodeScope.paged(
                TopicMetrics.class, ListOrder.ascending(TopicMetrics::filter, Sums::of)))
        .handler(call -> Pages.of(topics.filters(), call, topics::get));
    operations
        .post(
            "/api/v1/topic-metrics",
            Role.OPERATOR,
            "Start counting the messages that match a topic filter")
        .takes(TopicMetricsRequest.class)
        .gives(TopicMetrics.class)
        .creates()
        .handler(this::count);
    operations
        .delete("/api/v1/topic-metrics/{filter}", Role.OPERATOR, "Stop counting a topic filter")
        .does(this::stopCounting);
    operations
        .get(
            "/api/v1/topics", Role.VIEWER, "List the topic filters that clients have subscribed to")
        .query("filter", String.class, "Only filters that contain this text")
        .query("topic", String.class, "Only filters that match this topic")
        .givesPageOf(Topic.class)
        .of(NodeScope.paged(Topic.class, ListOrder.ascending(Topic::filter, Sums::of)))
        .handler(this::filters);
    operations
        .get("/api/v1/delayed", Role.OPERATOR, "List delayed messages, in order of arrival")
        .givesPageOf(DelayedMessage.class)
        .handler(this::delayed);
    operations
        .delete("/api/v1/delayed/{id}", Role.OPERATOR, "Remove a delayed message")
        .does(this::dropDelayed);
    operations
        .get(
            "/api/v1/clients/{clientId}/in-flight",
            Role.OPERATOR,
            "List messages that a client has received but not acknowledged, oldest first")
        .givesPageOf(InFlightMessage.class)
        .ofClient()
        .handler(this::inFlight);
    operations
        .get("/api/v1/sessions", Role.VIEWER, "List stored sessions, by client")
        .query(
            "connected",
            boolean.class,
            "true: only sessions of connected clients; false: only sessions of offline clients")
        .query("filter", String.class, "Only client IDs that contain this text, ignoring case")
        .query("owner", String.class, "Only sessions that belong to this user")
        .givesPageOf(KeptSession.class)
        .of(NodeScope.CHOSEN)
        .handler(this::sessions);
  }

  // ---- slow subscribers

  private Items<SlowSubscriber> slow(Call call) {
    List<SlowSubscriber> all =
        BrokerAnswers.await(broker.measurements().slowSubscribers()).stream()
            .map(this::slowSubscriber)
            .toList();
    return new Items<>(slowest(all, call), null);
  }

  private List<SlowSubscriber> slowest(List<SlowSubscriber> all, Call call) {
    String by = call.query("by") == null ? BY_LATENCY : String.valueOf(call.query("by"));
    new FieldCheck()
        .require(
            by.equals(BY_LATENCY) || by.equals(BY_GROWTH),
            "by",
            "is '" + by + "', but must be latency or growth")
        .throwIfAny();
    Comparator<SlowSubscriber> order =
        by.equals(BY_GROWTH)
            ? Comparator.comparingDouble(SlowSubscriber::queueGrowthPerSecond)
            : Comparator.comparingLong(
                subscriber -> Objects.requireNonNullElse(subscriber.latencyMillis(), 0L));
    return all.stream()
        .sorted(order.reversed().thenComparing(SlowSubscriber::clientId))
        .limit(Math.min(call.limit(), topMax()))
        .toList();
  }

  private int topMax() {
    return broker.measurements().slowLimits().count();
  }

  private SlowSubscriber slowSubscriber(io.relais.broker.view.SlowSubscriber subscriber) {
    return new SlowSubscriber(
        subscriber.clientId(),
        subscriber.times() == 0 ? null : subscriber.latencyMillis(),
        subscriber.topic(),
        subscriber.times(),
        subscriber.waitingMessages(),
        subscriber.inFlightMessages(),
        subscriber.growth(),
        subscriber.growthPerSecond(),
        broker.store().calendar().toInstant(subscriber.atMillis()),
        broker.store().node());
  }

  private void forgetSlow(Call call) {
    forgetSlowHere();
    var unused =
        // ignore unreachable nodes, because the list of slow subscribers reports them
        forgetSlow.askOthers(true, NodeRpc.LONG_TIMEOUT);
    audit.note(call, null, null);
  }

  private boolean forgetSlowHere() {
    BrokerAnswers.await(broker.measurements().forgetSlowSubscribers());
    return true;
  }

  // ---- counts by topic

  private TopicMetrics count(Call call) {
    String given = call.body(TopicMetricsRequest.class).filter();
    var check = new FieldCheck();
    String filter = check.present("filter", given, "");
    check.none("filter", given == null ? null : Topics.problemWithFilter(filter));
    check.require(
        !SubscriptionFilter.hasPrefix(filter),
        "filter",
        "has a subscription prefix; leave out the part before the actual filter");
    check.throwIfAny();
    TopicMetrics created = topics.add(filter, call.caller().name());
    audit.note(call, null, Map.of("filter", filter));
    return created;
  }

  private void stopCounting(Call call) {
    String filter = call.path("filter");
    if (topics.remove(filter) == null) {
      throw ApiException.notFound("'" + filter + "' is not counted");
    }
    audit.note(call, Map.of("filter", filter), null);
  }

  // ---- filters, sessions, delayed messages

  private Items<Topic> filters(Call call) {
    String text = call.query("filter");
    String topic = call.query("topic");
    new FieldCheck()
        .none("topic", topic == null ? null : Topics.problemWithName(topic))
        .throwIfAny();
    Predicate<String> containsText =
        text == null ? filter -> true : filter -> filter.contains(text);
    Predicate<String> matchesTopic =
        topic == null ? filter -> true : filter -> Subscriptions.matches(filter, topic);
    Page<FilterState> page =
        BrokerAnswers.await(
            broker
                .subscriptions()
                .filters(containsText.and(matchesTopic), call.cursor(), call.limit()));
    return new Items<>(
        page.items().stream()
            .map(state -> new Topic(state.filter(), state.subscribers(), state.kept()))
            .toList(),
        Call.cursor(page.next()));
  }

  private Items<KeptSession> sessions(Call call) {
    Boolean connected = call.query("connected") == null ? null : call.flag("connected");
    String owner = call.query("owner");
    String storedName = owner == null ? null : SessionUser.storedName(owner);
    Page<io.relais.storage.KeptSession> page =
        BrokerAnswers.await(
            broker
                .clients()
                .keptSessions(
                    connected,
                    call.substringFilter("filter")
                        .and(ClientEndpoints.ofNode(broker, call))
                        .and(id -> storedName == null || storedName.equals(ownerOf(id))),
                    call.cursor(),
                    call.limit()));
    return new Items<>(page.items().stream().map(this::toApi).toList(), Call.cursor(page.next()));
  }

  private @Nullable String ownerOf(String clientId) {
    SessionUser user = broker.store().userOf(clientId);
    return user != null && user.isOwner() ? user.name() : null;
  }

  private KeptSession toApi(io.relais.storage.KeptSession session) {
    String node = broker.clients().nodeOf(session.clientId());
    return new KeptSession(
        session.clientId(),
        node != null,
        session.expirySeconds() == Command.NEVER ? null : session.expirySeconds(),
        session.endsAtMillis() <= 0 || session.endsAtMillis() == Long.MAX_VALUE
            ? null
            : broker.store().calendar().toInstant(session.endsAtMillis()),
        session.subscriptions().size(),
        session.queuedMessages(),
        session.queuedBytes(),
        session.hasWill(),
        node,
        ownerOf(session.clientId()));
  }

  private Items<DelayedMessage> delayed(Call call) {
    return Pages.first(
        BrokerAnswers.await(broker.messages().delayed(call.cursor(0), call.limit() + 1)),
        call,
        delayed -> Long.toString(delayed.id()),
        this::toApi);
  }

  private DelayedMessage toApi(io.relais.storage.DelayedMessage delayed) {
    Payloads.EncodedPayload payload = Payloads.encode(delayed.message().payload());
    return new DelayedMessage(
        Long.toString(delayed.id()),
        delayed.message().topic(),
        payload.payload(),
        payload.encoding(),
        delayed.message().qos(),
        delayed.message().retain(),
        broker.store().calendar().toInstant(delayed.dueAtMillis()));
  }

  private void dropDelayed(Call call) {
    String id = call.path("id");
    boolean found =
        id.matches("[0-9]{1,18}")
            && BrokerAnswers.found(broker.submit(new Command.DropDelayed(Long.parseLong(id))));
    if (!found) {
      throw ApiException.notFound("There is no delayed message with the ID '" + id + "'");
    }
    audit.note(call, Map.of("id", id), null);
  }

  private Items<InFlightMessage> inFlight(Call call) {
    String clientId = call.path("clientId");
    if (BrokerAnswers.await(broker.clients().get(clientId)) == null) {
      throw ApiException.notFound("There is no client '" + clientId + "'");
    }
    long after = call.cursor(Long.MIN_VALUE);
    int limit = call.limit();
    List<InFlight> all = BrokerAnswers.await(broker.clients().inFlight(clientId));
    List<InFlight> found =
        (all == null ? List.<InFlight>of() : all)
            .stream()
                .filter(message -> message.sequence() > after)
                .limit(Math.min(limit + 1, IN_FLIGHT_MAX))
                .toList();
    List<InFlight> page = found.subList(0, Math.min(limit, found.size()));
    Map<Long, QueueEntry> entries =
        BrokerAnswers.await(
            broker
                .clients()
                .queueEntries(clientId, page.stream().map(InFlight::sequence).toList()));
    return new Items<>(
        page.stream().map(message -> toApi(message, entries.get(message.sequence()))).toList(),
        found.size() > limit ? Call.cursor(Long.toString(page.getLast().sequence())) : null);
  }

  private static InFlightMessage toApi(InFlight message, @Nullable QueueEntry entry) {
    return new InFlightMessage(
        message.sequence(),
        message.packetId(),
        message.qos(),
        message.released() ? "released" : "sent",
        message.topic() != null || entry == null ? message.topic() : entry.message().topic(),
        message.payloadBytes(),
        message.stuck());
  }
}

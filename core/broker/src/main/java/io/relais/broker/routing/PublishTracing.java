package io.relais.broker.routing;

import io.relais.broker.access.Client;
import io.relais.broker.access.Rule;
import io.relais.broker.access.Rules;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.loop.Loop;
import io.relais.broker.trace.MessageTrace;
import io.relais.broker.trace.MessageTraces;
import io.relais.broker.trace.TracedPublish;
import io.relais.broker.trace.Watch;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DropReason;
import io.relais.storage.KeptState;
import io.relais.storage.Outcome;
import io.relais.storage.StoredSubscription;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Records readable descriptions of what happens to a message, for operators. Only a few messages
/// are traced. Untraced messages cost nothing here.
///
/// Owner: the loop.
public final class PublishTracing {
  private static final String NO_RULES = "there are no rules, so everybody may publish";
  public static final String OTHER_POLICY = "a policy other than the rules decides";

  private final Loop loop;
  private final MessageTraces traces;
  private final Predicate<String> isConnected;

  /// @param isConnected tests whether the client with a given ID is connected to any node
  public PublishTracing(Loop loop, MessageTraces traces, Predicate<String> isConnected) {
    this.loop = loop;
    this.traces = traces;
    this.isConnected = isConnected;
  }

  /// Starts a trace for a message that the client may publish.
  ///
  /// @return null if this message is not traced
  public @Nullable MessageTrace begin(
      SessionStatus session, Delivery message, Route route, int packetId) {
    if (!traces.wants(route.watches())) {
      return null;
    }
    MessageTrace trace = begin(message, route, packetId);
    trace.by(session.client());
    trace.add("authorization", "allowed", explainAuthorization(session, message));
    if (route.refusal() != null) {
      trace.refused("topic", MessageTrace.Ending.DENIED, route.refusal().detail());
    } else if (route.delayed() != null) {
      String topic = route.delayed().topic();
      trace.queued();
      trace.add("delay", "kept", "published to '" + topic + "' when the delay is over");
    } else {
      if (route.isEmpty()) {
        trace.add("match", "no-subscriber", "no subscription matches '" + route.topic() + "'");
      }
      otherNodes(trace, route);
      offlineSubscribers(trace, route);
      if (message.retain()) {
        trace.add("retain", "kept", "stored as the retained message of '" + route.topic() + "'");
      }
    }
    return trace;
  }

  /// Starts a trace for a message that the broker has generated. `$SYS` values and events are
  /// traced only if an operator has requested a trace of their topics (a [Watch]).
  ///
  /// @param stored whether the message is already in the sessions' queues
  /// @return null if this message is not traced
  @Nullable MessageTrace beginOwn(Delivery message, Route route, boolean stored) {
    boolean isTraceable = route.refusal() == null || route.watches().length > 0;
    if (!isTraceable || !traces.wants(route.watches())) {
      return null;
    }
    MessageTrace trace = begin(message, route, 0);
    otherNodes(trace, route);
    offlineSubscribers(trace, route);
    if (stored && (route.hasPersistents() || Math.min(trace.qos(), route.durableQosMax()) > 0)) {
      trace.queued();
      queues(route, trace, true);
    }
    return trace;
  }

  /// Continues the trace of a message that came from another node.
  ///
  /// @return null if no operator has requested a trace of the message's topic
  @Nullable MessageTrace resume(Delivery message, Route route) {
    return route.watches().length == 0 ? null : traces.resume(publish(message, 0), route.watches());
  }

  private static void offlineSubscribers(MessageTrace trace, Route route) {
    if (Math.min(trace.qos(), route.durableQosMax()) == 0 && !route.hasConnectedSubscribers()) {
      trace.dropped();
      trace.add(
          "deliver",
          "dropped",
          "no subscriber is connected, and sessions and queues store no messages with QoS 0");
    }
  }

  private static void otherNodes(MessageTrace trace, Route route) {
    if (route.hasOtherNodes()) {
      trace.delivered();
      trace.add(
          "deliver",
          "sent",
          "offered to the subscribers on " + String.join(", ", route.otherNodes()));
    }
  }

  private MessageTrace begin(Delivery message, Route route, int packetId) {
    return traces.begin(
        publish(message, packetId),
        route.watches(),
        message.payloadArray(),
        message.payloadStart());
  }

  private static TracedPublish publish(Delivery message, int packetId) {
    return new TracedPublish(
        message.publisher(),
        message.topic(),
        message.qos(),
        message.retain(),
        packetId,
        message.payloadBytes());
  }

  /// Records a message that the client may not publish.
  public void denied(SessionStatus session, Delivery message, Route route, int packetId) {

    if (traces.wantsRefused(route.watches())) {
      MessageTrace trace = traces.refused(publish(message, packetId), route.watches());
      trace.by(session.client());
      trace.refused(
          "authorization", MessageTrace.Ending.DENIED, explainAuthorization(session, message));
    }
  }

  /// Records a message that exceeds a size limit.
  ///
  /// @param route the message's route, or null if the topic is unknown
  public void tooLarge(
      SessionStatus session, TracedPublish publish, @Nullable Route route, String reason) {
    Watch[] watches = route == null ? new Watch[0] : route.watches();
    if (traces.wantsRefused(watches)) {
      MessageTrace trace = traces.refused(publish, watches);
      trace.by(session.client());
      trace.refused("size", MessageTrace.Ending.DENIED, reason);
    }
  }

  /// Explains the authorization decision for a published message.
  public static String explainAuthorization(SessionStatus session, Delivery message) {
    Client client = session.client();
    Rules rules = session.rules();
    if (rules == null) {
      return session.policy().isOpen() ? NO_RULES : OTHER_POLICY;
    }
    Rules.Decision decision =
        rules.onPublish(client, message.topic(), message.qos(), message.retain());
    return decision.allowed() && session.hasOtherPolicies()
        ? OTHER_POLICY
        : describeDecision(rules, decision, client);
  }

  /// Describes the access rule that made a decision.
  public static String describeDecision(Rules rules, Rules.Decision decision, Client client) {
    List<Rule> all = rules.rules();
    if (decision.index() < 0 && !decision.allowed()) {
      return "no rule matches, so this is denied";
    }
    if (decision.index() < 0) {
      return all.isEmpty()
          ? NO_RULES
          : "there are no rules for this action, so everybody may publish";
    }
    Rule rule = all.get(decision.index());
    return "rule %d of %d decides%s: %s %s%s"
        .formatted(
            decision.index() + 1,
            all.size(),
            client.grant().rules() == null ? "" : " (from the client's login)",
            rule.effect().name().toLowerCase(Locale.ROOT),
            rule.action().name().toLowerCase(Locale.ROOT),
            rule.action() == Rule.Action.CONNECT ? "" : " '" + rule.filter() + "'");
  }

  /// Records that a shared subscription has no subscriber for the message.
  static void noMember(@Nullable MessageTrace trace, SubscriptionFilter group) {
    if (trace != null) {
      trace.add("shared-group", "dropped", "no member of '" + group.text() + "'");
    }
  }

  /// Records the outcome for a subscriber.
  ///
  /// @param filters the matching subscriptions, or null to count the outcome without describing it
  /// @param dropReason the reason, if the message was dropped
  static void delivered(
      MessageTrace trace,
      String clientId,
      @Nullable String filters,
      int qos,
      DeliveryOutcome outcome,
      @Nullable DropReason dropReason) {
    switch (outcome) {
      case SENT -> trace.delivered();
      case QUEUED -> trace.held();
      case DROPPED -> trace.dropped();
    }
    if (filters == null) {
      return;
    }
    // Concatenation instead of the slow `formatted`, because a broker with little traffic traces
    // every message.
    String receiver = "'" + clientId + "', subscription " + filters;
    String detail =
        switch (outcome) {
          case SENT -> "sent to " + receiver + ", with QoS " + qos;
          case QUEUED ->
              "held for "
                  + receiver
                  + ", with QoS "
                  + qos
                  + ": the client is busy with earlier messages";
          case DROPPED ->
              "not sent to " + receiver + ": " + (dropReason == null ? "?" : dropReason.label());
        };
    trace.add("deliver", outcome.name().toLowerCase(Locale.ROOT), detail);
  }

  /// Records in the trace which session queues the message goes to. The message has just been
  /// submitted to the store, so a query for the matching sessions finds the same queues.
  public void queues(Route route, @Nullable MessageTrace trace) {
    queues(route, trace, false);
  }

  /// @param withGroups true if [#stored] is not called for this message
  private void queues(Route route, @Nullable MessageTrace trace, boolean withGroups) {
    if (trace != null && route.durableQosMax() >= 0) {
      // The store does not know what the members of a group with clean sessions may read.
      boolean hasOtherReaders =
          route.remoteGroups().length > 0
              || Stream.of(route.groups()).anyMatch(group -> group.transientMembers() > 0);
      loop.lane()
          .look(
              state -> state.matching(trace.topic()),
              matching -> {
                queues(matching, hasOtherReaders, trace);
                if (withGroups && trace.qos() > 0) {
                  groupQueues(matching.readableGroups(), trace);
                }
              });
    }
  }

  private void queues(KeptState.Matching matching, boolean hasOtherReaders, MessageTrace trace) {
    int queuedCount = 0;
    boolean isReadable =
        trace.qos() > 0 && (hasOtherReaders || !matching.readableGroups().isEmpty());
    for (Map.Entry<String, List<StoredSubscription>> entry : matching.sessions().entrySet()) {
      boolean isPublisher = entry.getKey().equals(trace.clientId());
      List<StoredSubscription> subscriptions = new ArrayList<>(entry.getValue());
      if (isPublisher && subscriptions.removeIf(StoredSubscription::noLocal)) {
        trace.add(
            "deliver",
            "skipped",
            "the publisher does not want its own messages (No Local)"); // [MQTT-3.8.3-3]
      }
      if (subscriptions.isEmpty() || matching.deniedSessions().contains(entry.getKey())) {
        continue;
      }
      boolean connected = isConnected.test(entry.getKey());
      int qos = 0;
      for (StoredSubscription subscription : subscriptions) {
        qos = Math.max(qos, Math.min(subscription.qos(), trace.qos()));
      }
      isReadable |= qos > 0 || connected;
      if (qos == 0 && connected) {
        // a QoS 0 message also counts as queued, because the store delivers it after the session's
        // queued messages
        trace.queued();
      }
      if (qos == 0 || ++queuedCount > MessageTrace.TOLD_MAX) {
        continue;
      }
      trace.add("queue", "queued", describeQueued(entry.getKey(), subscriptions, qos, connected));
    }
    Set<String> denied = matching.deniedSessions();
    if (!denied.isEmpty()) {
      String others = denied.size() == 1 ? "" : " and " + (denied.size() - 1) + " more sessions";
      trace.add(
          "queue",
          "denied",
          "'" + denied.iterator().next() + "'" + others + " may not read this topic");
    }
    if (!isReadable
        && (!denied.isEmpty() || matching.readableGroups().size() < matching.groups().size())) {
      trace.unreadable();
    }
    if (queuedCount > MessageTrace.TOLD_MAX) {
      trace.add("queue", "more", (queuedCount - MessageTrace.TOLD_MAX) + " more sessions");
    }
  }

  /// This runs thousands of times per second, so it uses neither a stream nor a format string.
  private static String describeQueued(
      String clientId, List<StoredSubscription> subscriptions, int qos, boolean connected) {
    var text = new StringBuilder("queued for '").append(clientId).append("', subscription ");
    for (StoredSubscription subscription : subscriptions) {
      text.append('\'').append(subscription.filter().text()).append("', ");
    }
    return text.append("with QoS ")
        .append(qos)
        .append(": the client is ")
        .append(connected ? "connected and receiving its queued messages" : "offline")
        .toString();
  }

  private static void groupQueues(List<SubscriptionFilter> groups, MessageTrace trace) {
    for (SubscriptionFilter group : groups) {
      trace.add("shared-group", "queued", "added to the queue of '" + group.text() + "'");
    }
  }

  /// Records the store's response.
  public static void stored(@Nullable MessageTrace trace, Outcome outcome) {
    if (trace == null) {
      return;
    }
    if (outcome instanceof Outcome.Appended appended) {
      if (appended.matched() > 0) {
        trace.queued();
      }
      if (appended.duplicate()) {
        trace.add("store", "repeated", "the store already has this packet ID");
      }
      groupQueues(appended.groups(), trace);
    } else if (outcome instanceof Outcome.Refused refused) {
      trace.refused(
          "store", MessageTrace.Ending.DROPPED, refused.cause().label() + ": " + refused.why());
    }
  }
}

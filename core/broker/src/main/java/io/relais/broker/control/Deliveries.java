package io.relais.broker.control;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.relais.api.Explanation.Step;
import io.relais.broker.administration.Administration;
import io.relais.broker.limit.PublishSize;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Message;
import io.relais.storage.QueueEntry;
import io.relais.storage.Records;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Predicts what each subscriber would get of a message that the broker has accepted.
///
/// @param groups the state of each shared group in `recipients`
/// @param message the message, with the QoS that it is delivered with at most
/// @param publisher the publisher's client ID, or null if no client publishes the message
public record Deliveries(
    Audience recipients, Map<String, Group> groups, Message message, @Nullable String publisher) {
  /// @param hasReader whether a connected member may read the topic
  /// @param queues whether the group keeps the message for a member that may read it
  /// @param isTooLarge whether the message exceeds the Maximum Packet Size of every connected
  ///   member
  public record Group(boolean hasMember, boolean hasReader, boolean queues, boolean isTooLarge) {}

  private enum Fate {
    SENT("delivered"),
    QUEUED("queued"),
    OFFLINE("dropped"),
    NO_LOCAL("dropped"),
    TOO_LARGE("dropped"),
    DENIED("denied");

    final String outcome;

    Fate(String outcome) {
      this.outcome = outcome;
    }
  }

  public static Deliveries of(
      Administration broker, Audience recipients, Message published, @Nullable String by) {
    String topic = published.topic();
    Message message = published.withQos(broker.messages().qosOf(topic, published.qos()));
    Map<String, Group> groups = new HashMap<>();
    if (!recipients.groups().isEmpty()) {
      List<SubscriptionFilter> queues =
          BrokerAnswers.await(broker.subscriptions().readableQueues(topic));
      for (String text : recipients.groups()) {
        SubscriptionFilter group = Records.filter(text);
        int members = broker.queues().consumers(group);
        // The members on other nodes are assumed to be allowed to read the topic.
        List<String> local = broker.queues().localConsumers(group);
        int denied =
            BrokerAnswers.await(broker.subscriptions().withoutPermission(local, topic)).size();
        long tooSmall =
            BrokerAnswers.await(broker.subscriptions().receptions(local)).values().stream()
                .filter(member -> isTooLarge(message, message.qos(), member.packetBytesMax()))
                .count();
        boolean isTooLarge = members > 0 && members == tooSmall;
        boolean isKept =
            queues.contains(group) && (!isTooLarge || awaitsMember(broker, group, local));
        groups.put(text, new Group(members > 0, members > denied, isKept, isTooLarge));
      }
    }
    return new Deliveries(recipients, groups, message, by);
  }

  /// Whether a group keeps a message that all connected members refuse for a member that is away.
  private static boolean awaitsMember(
      Administration broker, SubscriptionFilter group, List<String> connected) {
    long persistent =
        connected.stream()
            .map(clientId -> BrokerAnswers.await(broker.clients().get(clientId)))
            .filter(client -> client != null && client.persistent())
            .count();
    return group.kind() == SubscriptionFilter.Kind.QUEUE
        || persistent < broker.store().durable().persistentMembers(group);
  }

  private static boolean isTooLarge(Message message, int qos, @Nullable Integer bytesMax) {
    return bytesMax != null && PublishSize.of(message, qos, QueueEntry.NO_IDS) > bytesMax;
  }

  /// Returns `delivered`, `queued`, `dropped` or `no-subscriber`.
  public String outcome() {
    if (recipients.count() == 0) {
      return "no-subscriber";
    }
    List<Fate> fates = fates().toList();
    return fates.contains(Fate.SENT)
        ? "delivered"
        : fates.contains(Fate.QUEUED) ? "queued" : "dropped";
  }

  /// Returns how many of the listed recipients get the message neither now nor later.
  public int missed() {
    return (int) fates().filter(fate -> fate != Fate.SENT && fate != Fate.QUEUED).count();
  }

  private Stream<Fate> fates() {
    return Stream.concat(
        recipients.sessions().stream().map(this::fate),
        recipients.groups().stream().map(this::fate));
  }

  /// Returns a step of an explanation for each recipient.
  public List<Step> steps() {
    if (recipients.count() == 0) {
      return List.of(
          new Step("match", "no-subscriber", "no subscription matches '" + message.topic() + "'"));
    }
    List<Step> steps = new ArrayList<>();
    steps.add(
        new Step(
            "match",
            "matched",
            counted(recipients.sessionCount(), "session")
                + " and "
                + counted(recipients.groups().size(), "shared group")));
    recipients.sessions().forEach(subscriber -> steps.add(step(subscriber)));
    int more = recipients.sessionCount() - recipients.sessions().size();
    if (more > 0) {
      steps.add(new Step("deliver", "more", more + " more sessions"));
    }
    recipients.groups().forEach(group -> steps.add(step(group)));
    return steps;
  }

  private static String counted(long count, String noun) {
    return count + " " + noun + (count == 1 ? "" : "s");
  }

  /// @return -1 if No Local excludes all subscriptions
  private int qosFor(Audience.Subscriber subscriber) {
    boolean isPublisher = subscriber.clientId().equals(publisher);
    return subscriber.matches().stream()
        .filter(match -> !(isPublisher && match.noLocal()))
        .mapToInt(match -> Math.min(message.qos(), match.qos()))
        .max()
        .orElse(-1);
  }

  private Fate fate(Audience.Subscriber subscriber) {
    int given = qosFor(subscriber);
    if (given < 0) {
      return Fate.NO_LOCAL;
    }
    if (subscriber.heldBack()) {
      return Fate.DENIED;
    }
    if (isTooLarge(message, given, subscriber.packetBytesMax())) {
      return Fate.TOO_LARGE;
    }
    if (subscriber.connected() && !(subscriber.stalled() && given > 0)) {
      return Fate.SENT;
    }
    return given > 0 ? Fate.QUEUED : Fate.OFFLINE;
  }

  private Fate fate(String filter) {
    Group group = requireNonNull(groups.get(filter));
    if (group.hasReader && !group.isTooLarge) {
      return Fate.SENT;
    }
    if (message.qos() > 0 && group.queues) {
      return Fate.QUEUED;
    }
    if (group.isTooLarge) {
      return Fate.TOO_LARGE;
    }
    return group.queues && !group.hasMember ? Fate.OFFLINE : Fate.DENIED;
  }

  private Step step(Audience.Subscriber subscriber) {
    String receiver =
        subscriber.matches().stream()
            .map(match -> "'" + match.filter() + "'")
            .collect(joining(", ", "'" + subscriber.clientId() + "', subscription ", ""));
    Fate fate = fate(subscriber);
    String detail =
        switch (fate) {
          case SENT -> "sent to " + receiver + ", with QoS " + qosFor(subscriber);
          case QUEUED ->
              "queued for %s, with QoS %d: the client %s"
                  .formatted(
                      receiver,
                      qosFor(subscriber),
                      subscriber.connected()
                          ? "is not acknowledging its in-flight messages"
                          : "is offline");
          case OFFLINE ->
              "not queued for %s: the client is offline, and QoS 0 messages are not stored"
                  .formatted(receiver);
          case NO_LOCAL ->
              "not sent to %s: the client published it, and does not want its own messages (No Local)"
                  .formatted(receiver);
          case TOO_LARGE -> "not sent to " + receiver + ": it exceeds the Maximum Packet Size";
          case DENIED ->
              "not sent to %s: a rule or a plugin does not allow the client to receive this topic"
                  .formatted(receiver);
        };
    return new Step("deliver", fate.outcome, detail);
  }

  private Step step(String group) {
    Fate fate = fate(group);
    Group state = requireNonNull(groups.get(group));
    String withMember =
        state.isTooLarge
            ? "it exceeds the Maximum Packet Size of the connected members"
            : "no connected member may read this topic";
    String reason = state.hasMember ? withMember : "no member is connected";
    String detail =
        switch (fate) {
          case SENT -> "sent to one member of '" + group + "'";
          case QUEUED -> "queued for '" + group + "': " + reason;
          case OFFLINE ->
              "not queued for '" + group + "': " + reason + ", and QoS 0 messages are not stored";
          case TOO_LARGE -> "not sent to '" + group + "': " + reason;
          case NO_LOCAL, DENIED ->
              "not sent to '" + group + "': no member that could get it may read this topic";
        };
    return new Step("shared-group", fate.outcome, detail);
  }
}

package io.relais.broker.control;

import io.relais.broker.administration.Administration;
import io.relais.broker.administration.Subscriptions.Reception;
import io.relais.broker.view.Recipients;
import io.relais.protocol.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The subscribers that would receive a message.
///
/// @param sessions the matching sessions. The list may be truncated, so `sessionCount` has the
///   total
/// @param groups the filters of the matching shared subscriptions
/// @param missing the cluster nodes that did not respond, or null if all responded
public record Audience(
    List<Subscriber> sessions,
    int sessionCount,
    List<String> groups,
    @Nullable List<String> missing) {
  /// A subscription that matches.
  public record Match(String filter, int qos, boolean noLocal) {}

  /// @param heldBack whether an access rule or a plugin prevents the client from receiving the
  ///   topic
  /// @param stalled whether the client's in-flight window is full of messages whose
  ///   acknowledgements are long overdue
  /// @param packetBytesMax the client's Maximum Packet Size, or null if it is unknown
  public record Subscriber(
      String clientId,
      List<Match> matches,
      boolean connected,
      boolean heldBack,
      boolean stalled,
      @Nullable Integer packetBytesMax) {}

  /// Finds the subscribers of a topic on this node.
  ///
  /// @param withStored is given the client ID of a stored session, and returns whether to include
  ///   that session in addition to the clients that are connected to this node
  public static Audience onThisNode(
      Administration broker, String topic, Predicate<String> withStored) {
    Recipients found = BrokerAnswers.await(broker.subscriptions().recipients(topic, withStored));
    List<String> ids = found.sessions().stream().map(Recipients.Recipient::clientId).toList();
    Set<String> heldBack =
        BrokerAnswers.await(broker.subscriptions().withoutPermission(ids, topic));
    Map<String, Reception> receptions = BrokerAnswers.await(broker.subscriptions().receptions(ids));
    List<Subscriber> sessions = new ArrayList<>();
    for (Recipients.Recipient recipient : found.sessions()) {
      List<Match> matches =
          recipient.subscriptions().stream()
              .map(s -> new Match(s.filter().text(), s.qos(), s.noLocal()))
              .toList();
      Reception reception = receptions.get(recipient.clientId());
      sessions.add(
          new Subscriber(
              recipient.clientId(),
              matches,
              recipient.connected(),
              recipient.deniedOffline() || heldBack.contains(recipient.clientId()),
              reception != null && reception.isStalled(),
              reception == null ? null : reception.packetBytesMax()));
    }
    return new Audience(
        sessions,
        found.sessionCount(),
        found.groups().stream().map(SubscriptionFilter::text).toList(),
        null);
  }

  /// Returns the number of recipients. Each shared subscription counts as one.
  public int count() {
    return sessionCount + groups.size();
  }
}

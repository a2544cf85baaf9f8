package io.relais.broker.control;

import io.relais.broker.Administration;
import io.relais.broker.view.Recipients;
import io.relais.protocol.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Who would get a message.
///
/// @param sessions the first of them
/// @param groups the filters of shared groups
/// @param missing nodes that did not answer; null: none
public record Audience(
    List<Subscriber> sessions,
    int sessionCount,
    List<String> groups,
    @Nullable List<String> missing) {
  /// A subscription that matches.
  public record Match(String filter, int qos, boolean noLocal) {}

  /// @param heldBack whether a rule does not allow the client to receive the topic
  /// @param stalled whether stuck messages fill its window
  public record Subscriber(
      String clientId, List<Match> matches, boolean connected, boolean heldBack, boolean stalled) {}

  /// @param withStored which sessions that are not connected to this node count
  public static Audience onThisNode(
      Administration broker, String topic, Predicate<String> withStored) {
    Recipients found = BrokerAnswers.await(broker.subscriptions().recipients(topic, withStored));
    List<String> ids = found.sessions().stream().map(Recipients.Recipient::clientId).toList();
    Set<String> heldBack =
        BrokerAnswers.await(broker.subscriptions().withoutPermission(ids, topic));
    Set<String> stalled = BrokerAnswers.await(broker.subscriptions().stalled(ids));
    List<Subscriber> sessions = new ArrayList<>();
    for (Recipients.Recipient recipient : found.sessions()) {
      List<Match> matches =
          recipient.subscriptions().stream()
              .map(s -> new Match(s.filter().text(), s.qos(), s.noLocal()))
              .toList();
      sessions.add(
          new Subscriber(
              recipient.clientId(),
              matches,
              recipient.connected(),
              heldBack.contains(recipient.clientId()),
              stalled.contains(recipient.clientId())));
    }
    return new Audience(
        sessions,
        found.sessionCount(),
        found.groups().stream().map(SubscriptionFilter::text).toList(),
        null);
  }

  /// Each group counts as one.
  public int count() {
    return sessionCount + groups.size();
  }
}

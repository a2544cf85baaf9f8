package io.relais.admin;

import io.relais.broker.Administration;
import io.relais.broker.view.Recipients;
import io.relais.protocol.SubscriptionFilter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Finds out who would get a message, on all nodes.
///
/// Owner: any thread that may wait. Limits: [Recipients#SESSIONS_MAX] sessions are listed for each
/// node. The others are only counted.
final class Audience {
  /// A subscription that matches.
  record Match(String filter, int qos, boolean noLocal) {}

  /// @param heldBack whether a rule does not allow the client to receive the topic
  record Subscriber(String clientId, List<Match> matches, boolean connected, boolean heldBack) {}

  /// @param groups the filters of shared groups
  /// @param missing nodes that did not answer; null: none
  record Found(
      List<Subscriber> sessions,
      int sessionCount,
      List<String> groups,
      @Nullable List<String> missing) {
    /// Each group counts as one.
    int count() {
      return sessionCount + groups.size();
    }
  }

  private final Administration broker;
  private final Questions.Question<String, Found> connected;

  Audience(Administration broker, Questions questions) {
    this.broker = broker;
    this.connected =
        questions.define("audience", String.class, Found.class, topic -> here(topic, id -> false));
  }

  /// Asks only nodes with subscribers. This node adds the stored sessions that they do not cover.
  Found of(String topic) {
    Gathered<Found> others =
        connected.askEach(broker.subscriptions().otherNodes(topic), topic, Questions.BRIEFLY);
    Found own =
        here(
            topic,
            id -> {
              String node = broker.clients().nodeOf(id);
              return node == null || !others.byNode().containsKey(node);
            });
    List<Found> all = others.with(broker.store().node(), own).answers();
    return new Found(
        all.stream().flatMap(one -> one.sessions.stream()).toList(),
        all.stream().mapToInt(Found::sessionCount).sum(),
        all.stream().flatMap(one -> one.groups.stream()).distinct().sorted().toList(),
        others.missing());
  }

  private Found here(String topic, Predicate<String> withStored) {
    Recipients found = Answers.await(broker.subscriptions().recipients(topic, withStored));
    List<String> ids = found.sessions().stream().map(Recipients.Recipient::clientId).toList();
    Set<String> heldBack = Answers.await(broker.subscriptions().withoutPermission(ids, topic));
    List<Subscriber> sessions = new ArrayList<>();
    for (Recipients.Recipient one : found.sessions()) {
      List<Match> matches =
          one.subscriptions().stream()
              .map(s -> new Match(s.filter().text(), s.qos(), s.noLocal()))
              .toList();
      sessions.add(
          new Subscriber(
              one.clientId(), matches, one.connected(), heldBack.contains(one.clientId())));
    }
    return new Found(
        sessions,
        found.sessionCount(),
        found.groups().stream().map(SubscriptionFilter::text).toList(),
        null);
  }
}

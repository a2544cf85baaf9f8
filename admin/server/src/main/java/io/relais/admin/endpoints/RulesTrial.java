package io.relais.admin.endpoints;

import io.relais.api.RulesTried;
import io.relais.api.RulesTried.AccessChange;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.access.Rules;
import io.relais.broker.administration.Administration;
import io.relais.broker.control.BrokerAnswers;
import io.relais.broker.trace.MessageTrace;
import io.relais.broker.view.ClientSubscriptions;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.Topics;
import io.relais.rest.NodeRpc;
import io.relais.storage.StoredSubscription;
import java.net.InetSocketAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds out what new access rules would change for connected clients, their subscriptions, and
/// recent messages. It evaluates the old and the new rules in the same way as the broker. It skips
/// clients that got their own access rules at login, for example from a JWT.
///
/// Owner: the virtual thread of a request. Limits: [#SUBSCRIPTIONS_MAX] subscriptions and the same
/// number of clients, [#PUBLISHES_MAX] messages, [#CHANGES_MAX] reported changes (at most half of
/// them for messages), and a timeout of [#TIMEOUT_NANOS]. Each query to a loop covers at most
/// [#CLIENTS_AT_ONCE] clients.
final class RulesTrial {
  private static final int SUBSCRIPTIONS_MAX = 100_000;
  private static final int PUBLISHES_MAX = 10_000;
  private static final int CHANGES_MAX = 500;
  private static final int IDS_AT_ONCE = 10_000;
  private static final int CLIENTS_AT_ONCE = 500;
  private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// The placeholder address of offline clients. No rule matches this address.
  private static final InetSocketAddress NOWHERE = InetSocketAddress.createUnresolved("", 0);

  /// The decision of a set of access rules about one action.
  ///
  /// @param rule the index of the rule that decided, or null if no rule did
  private record Finding(String verdict, @Nullable Integer rule) {
    static Finding of(String verdict, int index) {
      return new Finding(verdict, index < 0 ? null : index);
    }
  }

  private final Administration broker;
  private final boolean withOffline;
  private final long timeoutNanos;
  private final Rules before;
  private final Rules after;
  private final long startNanos = System.nanoTime();
  private final Set<AccessChange> changes = new LinkedHashSet<>();
  private int checkedSubscriptions;
  private int checkedPublishes;
  private boolean truncated;

  /// @param withOffline whether to check offline clients. In a cluster, only one node checks them
  RulesTrial(Administration broker, boolean withOffline, Rules before, Rules after) {
    this.withOffline = withOffline;
    // `withOffline` is false if this node runs the check for another node. In that case, finish
    // well before the other node's request times out.
    this.timeoutNanos = withOffline ? TIMEOUT_NANOS : NodeRpc.LONG_TIMEOUT.toNanos() / 2;
    this.broker = broker;
    this.before = before;
    this.after = after;
  }

  RulesTried run() {
    checkPublishes();
    checkSubscriptions();
    return new RulesTried(
        checkedSubscriptions, checkedPublishes, truncated, List.copyOf(changes), null);
  }

  /// Whether the number of changes found has reached `changesMax`, or the time is up. If so, marks
  /// the result as truncated.
  private boolean isFull(int changesMax) {
    boolean full = changes.size() >= changesMax || System.nanoTime() - startNanos >= timeoutNanos;
    truncated |= full;
    return full;
  }

  private static boolean usesAccessRules(Client client) {
    return client.grant().rules() == null;
  }

  // ---- recent messages

  private void checkPublishes() {
    List<MessageTrace> traces =
        BrokerAnswers.await(
            broker.history().traces(trace -> trace.client() != null, PUBLISHES_MAX + 1));
    truncated |= traces.size() > PUBLISHES_MAX;
    for (MessageTrace trace : traces.subList(0, Math.min(traces.size(), PUBLISHES_MAX))) {
      if (isFull(CHANGES_MAX / 2)) {
        return;
      }
      checkedPublishes++;
      Client client = trace.client();
      if (client != null && usesAccessRules(client) && !Topics.isReserved(trace.topic())) {
        Finding was = published(before, client, trace);
        Finding will = published(after, client, trace);
        note("publish", client.clientId(), client.username(), trace.topic(), was, will);
      }
    }
  }

  private static Finding published(Rules rules, Client client, MessageTrace trace) {
    Rules.Decision decision = rules.onPublish(client, trace.topic(), trace.qos(), trace.retain());
    return Finding.of(decision.allowed() ? "allow" : "deny", decision.index());
  }

  private void note(
      String action,
      String clientId,
      @Nullable String username,
      String topic,
      Finding was,
      Finding will) {
    if (!was.verdict().equals(will.verdict())) {
      changes.add(
          new AccessChange(
              action,
              clientId,
              username,
              topic,
              was.verdict(),
              will.verdict(),
              was.rule(),
              will.rule()));
    }
  }

  // ---- subscriptions

  private void checkSubscriptions() {
    List<String> ids = List.of();
    int clients = 0;
    do {
      ids = broker.clients().ids(ids.isEmpty() ? null : ids.getLast(), IDS_AT_ONCE);
      for (int from = 0; from < ids.size(); from += CLIENTS_AT_ONCE) {
        List<String> batch = ids.subList(from, Math.min(ids.size(), from + CLIENTS_AT_ONCE));
        for (ClientSubscriptions clientSubscriptions :
            BrokerAnswers.await(broker.subscriptions().of(batch))) {
          if (!checkClient(clientSubscriptions)) {
            return;
          }
        }
      }
      clients += ids.size();
      truncated |= ids.size() == IDS_AT_ONCE && clients >= SUBSCRIPTIONS_MAX;
    } while (ids.size() == IDS_AT_ONCE && clients < SUBSCRIPTIONS_MAX);
  }

  /// @return false if a limit has been reached and the trial must stop
  private boolean checkClient(ClientSubscriptions found) {
    Client known = found.client();
    if (known == null && (!withOffline || broker.clients().nodeOf(found.clientId()) != null)) {
      return true; // another node checks this client
    }
    Client client =
        known != null
            ? known
            : new Client(found.clientId(), null, ProtocolVersion.MQTT_5, NOWHERE, null, "", true);
    if (known != null) {
      note(
          "connect",
          known.clientId(),
          known.username(),
          "",
          connected(before, known),
          connected(after, known));
    }
    Policy was = before.forClient(client);
    Policy will = after.forClient(client);
    for (StoredSubscription subscription : found.subscriptions()) {
      truncated |= checkedSubscriptions == SUBSCRIPTIONS_MAX;
      if (checkedSubscriptions == SUBSCRIPTIONS_MAX || isFull(CHANGES_MAX)) {
        return false;
      }
      checkedSubscriptions++;
      if (usesAccessRules(client) && mayDiffer(was, will, client, subscription)) {
        note(
            "subscribe",
            client.clientId(),
            client.username(),
            subscription.filter().text(),
            subscribed(before, client, subscription),
            subscribed(after, client, subscription));
      }
    }
    return true;
  }

  private static Finding connected(Rules rules, Client client) {
    Rules.Decision decision = rules.onConnect(client);
    return Finding.of(decision.allowed() ? "allow" : "deny", decision.index());
  }

  private static boolean mayDiffer(
      Policy was, Policy will, Client client, StoredSubscription subscription) {
    String filter = subscription.filter().filter();
    return maySubscribe(was, client, subscription) != maySubscribe(will, client, subscription)
        || was.checksDelivery(client, filter)
        || will.checksDelivery(client, filter);
  }

  private static Verdict maySubscribe(
      Policy policy, Client client, StoredSubscription subscription) {
    return policy.maySubscribe(
        client, subscription.filter().filter(), subscription.qos(), later -> {});
  }

  private static Finding subscribed(Rules rules, Client client, StoredSubscription subscription) {
    String filter = subscription.filter().filter();
    Rules.Decision decision = rules.onSubscribe(client, filter, subscription.qos());
    if (!decision.allowed()) {
      return Finding.of("deny", decision.index());
    }
    int heldBack = rules.heldBackBy(client, filter, decision);
    return heldBack >= 0 ? Finding.of("part", heldBack) : Finding.of("allow", decision.index());
  }
}

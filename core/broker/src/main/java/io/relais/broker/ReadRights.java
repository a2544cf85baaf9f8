package io.relais.broker;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.protocol.SubscriptionFilter;
import io.relais.protocol.TopicTree;
import io.relais.storage.StoredSubscription;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Which topics a client may receive. Its SUBSCRIBE does not settle that: another user may have
/// made the subscriptions of a resumed session, and permissions change.
///
/// Access rules answer at once, so they are asked for each message. Other policies may take time,
/// so [#review] asks them for each subscription. One that they refuse stays, and gets nothing.
///
/// Owner: the session's loop. Any thread may call [#holdsBack].
final class ReadRights {
  private static final Logger LOG = LoggerFactory.getLogger(ReadRights.class);

  private final SessionStatus session;
  private final ConnectionControl connection;
  private volatile @Nullable Predicate<String> readable; // topics; null: all
  private volatile @Nullable TopicTree<Integer> allowed; // numbers of subscriptions; null: unused
  private volatile boolean isLimitedToAllowed;
  private volatile boolean hasFailed;
  private Set<SubscriptionFilter> refused = Set.of();
  private @Nullable Review review; // that is running
  private @Nullable String askedTopic;
  private Verdict askedVerdict = Verdict.DENY;

  ReadRights(SessionStatus session, ConnectionControl connection) {
    this.session = session;
    this.connection = connection;
  }

  void end() {
    review = null;
  }

  // ---- messages

  /// Sets whether [Policy#mayReceive] is asked for every message.
  void checkDelivery(boolean checks) {
    Policy policy = session.policy();
    Client client = session.client();
    readable = checks ? topic -> policy.mayReceive(client, topic) : null;
  }

  boolean holdsBack(String topic) {
    Predicate<String> check = readable;
    try {
      return session.isForeign(topic)
          || isLimitedToAllowed && !isCovered(topic)
          || check != null && !check.test(topic);
    } catch (RuntimeException e) { // must not hold up other subscribers
      if (!hasFailed) {
        LOG.warn("The policy of the application has failed", e);
        fail();
      }
      return true;
    }
  }

  private boolean isCovered(String topic) {
    TopicTree<Integer> filters = allowed;
    if (filters == null) {
      return true;
    }
    boolean[] found = {false};
    filters.match(topic, unused -> found[0] = true);
    return found[0];
  }

  /// Decides about an entry of the session's queue, whose subscription may have ended.
  ///
  /// @param isInherited whether it was there before this connection
  /// @return LATER: call [#ask] first
  Verdict ofQueued(String topic, boolean isInherited) {
    if (holdsBack(topic)
        || isInherited && !session.rulesAlone().mayReceive(session.client(), topic)) {
      return hasFailed ? Verdict.FAILED : Verdict.DENY;
    }
    return isCovered(topic)
        ? Verdict.ALLOW
        : topic.equals(askedTopic) ? askedVerdict : Verdict.LATER;
  }

  /// Asks whether the client could subscribe to a topic.
  ///
  /// @param then runs later, unless a policy fails
  void ask(String topic, int qos, Runnable then) {
    int version = session.policyVersion();
    askOthers(
        topic,
        qos,
        verdict -> {
          if (verdict == Verdict.FAILED) {
            fail();
            return;
          }
          askedTopic = version == session.policyVersion() ? topic : null;
          askedVerdict = verdict;
          then.run();
        });
  }

  private void askOthers(String filter, int qos, Consumer<Verdict> then) {
    Consumer<Verdict> later =
        verdict -> session.loop().eventLoop().execute(() -> then.accept(verdict));
    Verdict verdict = session.otherPolicies().maySubscribe(session.client(), filter, qos, later);
    if (verdict != Verdict.LATER) {
      later.accept(verdict);
    }
  }

  private void fail() {
    hasFailed = true;
    session
        .loop()
        .eventLoop()
        .execute(() -> connection.closeUndecided(ConnectionControl.POLICY_FAILED));
  }

  // ---- subscriptions

  boolean refuses(SubscriptionFilter filter) {
    return refused.contains(filter) || session.isForeign(filter.filter());
  }

  /// The policies have allowed a SUBSCRIBE.
  void onSubscribed(SubscriptionFilter filter, boolean isNew) {
    if (forgetRefusal(filter) || isNew) {
      count(allowed, filter, 1);
    }
  }

  void onUnsubscribed(SubscriptionFilter filter) {
    if (!forgetRefusal(filter)) {
      count(allowed, filter, -1);
    }
  }

  private boolean forgetRefusal(SubscriptionFilter filter) {
    return refused.contains(filter) && refused.remove(filter);
  }

  private static void count(
      @Nullable TopicTree<Integer> in, SubscriptionFilter filter, int change) {
    if (in != null) {
      int count = requireNonNullElse(in.get(filter.filter()), 0) + change;
      if (count > 0) {
        in.put(filter.filter(), count);
      } else {
        in.remove(filter.filter());
      }
    }
  }

  /// Asks the other policies about all subscriptions. If one fails, the connection ends. A review
  /// that is running stands for this one.
  ///
  /// @param then runs when their answers hold
  void review(Supplier<List<StoredSubscription>> subscriptions, Runnable then) {
    askedTopic = null;
    if (review != null) {
      review.isOutdated = true;
    } else if (session.hasOtherPolicies() || allowed != null) {
      review = new Review(subscriptions, then);
      review.askNext();
    } else {
      then.run();
    }
  }

  private final class Review {
    private final Supplier<List<StoredSubscription>> subscriptions;
    private final Runnable then;
    private final Iterator<StoredSubscription> left;
    private final Set<SubscriptionFilter> denied = new HashSet<>();
    private boolean isOutdated;

    Review(Supplier<List<StoredSubscription>> subscriptions, Runnable then) {
      this.subscriptions = subscriptions;
      this.then = then;
      this.left = subscriptions.get().iterator();
    }

    void askNext() {
      if (isOutdated) {
        review = null;
        review(subscriptions, then);
      } else if (left.hasNext()) {
        StoredSubscription next = left.next();
        askOthers(next.filter().filter(), next.qos(), verdict -> onVerdict(next.filter(), verdict));
      } else {
        finish();
      }
    }

    private void onVerdict(SubscriptionFilter filter, Verdict verdict) {
      if (review != this) {
        return;
      }
      if (verdict == Verdict.FAILED) {
        fail();
        return;
      }
      if (verdict != Verdict.ALLOW) {
        denied.add(filter);
        connection
            .trace()
            .note("gets nothing for '" + filter.text() + "': a policy does not allow it");
      }
      askNext();
    }

    private void finish() {
      var filters = new TopicTree<Integer>();
      subscriptions.get().stream()
          .filter(one -> !denied.contains(one.filter()))
          .forEach(one -> count(filters, one.filter(), 1));
      refused = denied;
      allowed = denied.isEmpty() && !session.isPersistent() ? null : filters;
      isLimitedToAllowed = !denied.isEmpty();
      review = null;
      then.run();
    }
  }
}

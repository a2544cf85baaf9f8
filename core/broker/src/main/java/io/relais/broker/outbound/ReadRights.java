package io.relais.broker.outbound;

import static java.util.Objects.requireNonNullElse;

import io.relais.broker.access.BackgroundCheck;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Policy.Verdict;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.SessionStatus;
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

/// Decides which topics a client may receive. The check at SUBSCRIBE is not enough, because the
/// subscriptions of a resumed session may have been created by another user, and because
/// permissions change.
///
/// Access rules are synchronous, so they are checked for each message. Other authorization policies
/// may be asynchronous, so [#review] queries them once per subscription instead. A subscription
/// that they refuse is kept, but receives nothing until a `SessionRecheck` finds that it is allowed
/// again.
///
/// Owner: the session's loop. Any thread may call [#holdsBack].
public final class ReadRights {
  private static final Logger LOG = LoggerFactory.getLogger(ReadRights.class);

  /// Which subscriptions [ReadRights#review] checks against the authorization policies, and when.
  public enum Scope {
    /// All subscriptions, while the client waits for its session to resume.
    RESUME,
    /// All subscriptions, in the background.
    RECHECK,
    /// Only the subscriptions that a policy has refused earlier, in the background. If a policy
    /// cannot decide about a subscription, it stays refused.
    REFUSED
  }

  private final SessionStatus session;
  private final ConnectionControl connection;
  // tests whether the client may receive a topic; null allows all topics
  private volatile @Nullable Predicate<String> readable;
  // The filters that the authorization policies allow, each with its number of subscriptions. Null
  // if `review` has not run, or if its result is not needed.
  private volatile @Nullable TopicTree<Integer> allowed;
  private volatile boolean isLimitedToAllowed;
  private volatile boolean hasFailed;
  private Set<SubscriptionFilter> refused = Set.of();
  private @Nullable Review review; // the review in progress
  private @Nullable String queriedTopic;
  private Verdict queriedVerdict = Verdict.DENY;

  ReadRights(SessionStatus session, ConnectionControl connection) {
    this.session = session;
    this.connection = connection;
  }

  public void end() {
    review = null;
  }

  /// Called when the authorization policies may have changed. If [#review] is still checking
  /// subscriptions, it starts again.
  public void onPolicy() {
    remember(null);
    if (review != null) {
      review.isOutdated = true;
    }
  }

  // ---- messages

  /// Sets whether [Policy#mayReceive] is called for every message.
  public void checkDelivery(boolean checks) {
    Policy policy = session.policy();
    Client client = session.client();
    readable = checks ? topic -> policy.mayReceive(client, topic) : null;
  }

  public boolean holdsBack(String topic) {
    Predicate<String> check = readable;
    try {
      return session.isForeign(topic)
          || isLimitedToAllowed && !isCovered(topic)
          || check != null && !check.test(topic);
    } catch (RuntimeException e) {
      // an error in the policy must not stop the delivery to other subscribers
      if (!hasFailed) {
        LOG.warn("The application's policy failed", e);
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

  /// Decides whether the client may receive an entry of its session's queue. The subscription for
  /// which the entry was queued may no longer exist, so the topic itself is checked.
  ///
  /// @param isInherited whether the entry was queued before this connection
  /// @return the decision. For `LATER`, call [#queryPolicies] and then try again
  public Verdict authorizeQueued(String topic, boolean isInherited) {
    if (holdsBack(topic)
        || isInherited && !session.rulesAlone().mayReceive(session.client(), topic)) {
      return hasFailed ? Verdict.FAILED : Verdict.DENY;
    }
    return isCovered(topic)
        ? Verdict.ALLOW
        : topic.equals(queriedTopic) ? queriedVerdict : Verdict.LATER;
  }

  /// Checks whether the authorization policies other than the access rules would let the client
  /// subscribe to a topic.
  ///
  /// @param onDecided the callback to run once the decision is known. It does not run if a policy
  ///   cannot decide
  void queryPolicies(String topic, int qos, Runnable onDecided) {
    int version = session.policyVersion();
    queryOtherPolicies(
        topic,
        qos,
        false,
        verdict -> {
          if (verdict == Verdict.FAILED) {
            fail();
            return;
          }
          remember(version == session.policyVersion() ? topic : null);
          queriedVerdict = verdict;
          onDecided.run();
        });
  }

  private void remember(@Nullable String topic) {
    int before = queriedTopic == null ? 0 : queriedTopic.length();
    session.memory().charge((topic == null ? 0 : topic.length()) - before);
    queriedTopic = topic;
  }

  private void queryOtherPolicies(
      String filter, int qos, boolean isBackground, Consumer<Verdict> onVerdict) {
    Consumer<Verdict> later =
        verdict -> session.loop().eventLoop().execute(() -> onVerdict.accept(verdict));
    Verdict verdict =
        session
            .otherPolicies()
            .maySubscribe(
                session.client(), filter, qos, isBackground ? new BackgroundCheck(later) : later);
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

  public boolean refuses(SubscriptionFilter filter) {
    return refused.contains(filter) || session.isForeign(filter.filter());
  }

  public boolean isRefusedByPolicy(SubscriptionFilter filter) {
    return refused.contains(filter);
  }

  public boolean hasRefusals() {
    return !refused.isEmpty();
  }

  /// Whether this object holds a list of allowed filters from an earlier [#review].
  public boolean isReviewed() {
    return allowed != null;
  }

  /// Called when the policies have allowed a SUBSCRIBE.
  public void onSubscribed(SubscriptionFilter filter, boolean isNew) {
    if (forgetRefusal(filter) || isNew) {
      count(allowed, filter, 1);
    }
  }

  public void onUnsubscribed(SubscriptionFilter filter) {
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

  /// Checks subscriptions against the authorization policies other than the access rules. If a
  /// policy cannot decide, the connection is closed, except with [Scope#REFUSED]. Only one review
  /// may run at a time.
  ///
  /// @param done receives true once the decisions have taken effect, or false if a policy could not
  ///   decide or the session has ended
  public void review(
      Supplier<List<StoredSubscription>> subscriptions, Scope scope, Consumer<Boolean> done) {
    assert review == null;
    if (session.hasOtherPolicies() || isReviewed()) {
      review = new Review(subscriptions, scope, done);
      review.checkNext();
    } else {
      done.accept(true);
    }
  }

  private final class Review {
    private final Supplier<List<StoredSubscription>> subscriptions;
    private final Scope scope;
    private final Consumer<Boolean> done;
    private final Iterator<StoredSubscription> remaining;
    private final Set<SubscriptionFilter> denied = new HashSet<>();
    private boolean isOutdated;

    Review(Supplier<List<StoredSubscription>> subscriptions, Scope scope, Consumer<Boolean> done) {
      this.subscriptions = subscriptions;
      this.scope = scope;
      this.done = done;
      this.remaining =
          subscriptions.get().stream()
              .filter(stored -> scope != Scope.REFUSED || refused.contains(stored.filter()))
              .toList()
              .iterator();
    }

    void checkNext() {
      if (isOutdated) {
        review = null;
        review(subscriptions, scope, done);
      } else if (remaining.hasNext()) {
        StoredSubscription next = remaining.next();
        queryOtherPolicies(
            next.filter().filter(),
            next.qos(),
            scope != Scope.RESUME,
            verdict -> onVerdict(next.filter(), verdict));
      } else {
        finish();
      }
    }

    private void onVerdict(SubscriptionFilter filter, Verdict verdict) {
      if (review != this) {
        done.accept(false);
        return;
      }
      if (verdict == Verdict.FAILED && scope != Scope.REFUSED) {
        review = null;
        fail();
        done.accept(false);
        return;
      }
      if (verdict != Verdict.ALLOW) {
        deny(filter);
      }
      checkNext();
    }

    private void deny(SubscriptionFilter filter) {
      denied.add(filter);
      if (!refused.contains(filter)) {
        connection
            .trace()
            .note("gets nothing for '" + filter.text() + "': a policy does not allow it");
      }
    }

    private void finish() {
      var filters = new TopicTree<Integer>();
      Set<SubscriptionFilter> stillRefused = new HashSet<>();
      // Get the subscriptions again, because some may have ended during the review.
      for (StoredSubscription stored : subscriptions.get()) {
        if (denied.contains(stored.filter())) {
          stillRefused.add(stored.filter());
        } else {
          count(filters, stored.filter(), 1);
        }
      }
      refused = stillRefused;
      allowed = denied.isEmpty() && !session.isPersistent() ? null : filters;
      isLimitedToAllowed = !denied.isEmpty();
      review = null;
      done.accept(true);
    }
  }
}

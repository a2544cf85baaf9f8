package io.relais.broker.session;

import io.relais.broker.access.Policy;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.events.ClientEvents;
import io.relais.broker.events.SystemTopics;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.loop.Loop;
import io.relais.broker.outbound.Dispatchers;
import io.relais.broker.outbound.Outbound;
import io.relais.broker.outbound.Replays;
import io.relais.broker.routing.Subscription;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.tenant.Tenant;
import io.relais.cluster.Store;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.Parts;
import io.relais.storage.State.RetainedPage;
import io.relais.storage.StoredSubscription;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Adds and removes the subscriptions of a connected client. A persistent session's subscriptions
/// change in the store first, and then in [ActiveSubscriptions].
///
/// Owner: the session's loop. Limits: the subscription count in [BrokerSettings], and
/// [SubscriptionMemory].
public final class SessionSubscriptions {
  private final Outbound outbound;
  private final BrokerSettings settings;
  private final Store store;
  private final RemoteNodes remote;
  private final ClientEvents events;
  private final SystemTopics system;
  private final SessionStatus session;
  private final Loop loop;
  private final ActiveSubscriptions active;
  private final @Nullable RightsReporter rights; // null unless the session is persistent
  // the `$exclusive` filters that a non-persistent session holds or has requested
  private Set<String> exclusives = Set.of();

  SessionSubscriptions(
      Outbound outbound,
      BrokerSettings settings,
      Store store,
      SubscriptionTree tree,
      RemoteNodes remote,
      Dispatchers dispatchers,
      Replays replaysOfLoop,
      ClientEvents events,
      SystemTopics system) {
    this.outbound = outbound;
    this.settings = settings;
    this.store = store;
    this.remote = remote;
    this.events = events;
    this.system = system;
    this.session = outbound.session();
    this.loop = session.loop();
    this.active = new ActiveSubscriptions(outbound, store, tree, dispatchers, replaysOfLoop);
    this.rights =
        session.isPersistent() ? new RightsReporter(session, outbound.rights(), store) : null;
  }

  public int count() {
    return active.count();
  }

  public SubscriptionMemory memory() {
    return active.memory();
  }

  /// Reserves memory for a subscription that the session does not have yet.
  ///
  /// @return false if there is no room
  boolean reserve(SubscriptionFilter filter) {
    boolean isStored = session.isPersistent() || filter.kind() == SubscriptionFilter.Kind.EXCLUSIVE;
    return (!isStored || store.hasHeapForSessions()) && memory().reserve(filter);
  }

  boolean has(SubscriptionFilter filter) {
    return active.has(filter);
  }

  /// Returns all subscriptions, in creation order.
  public List<StoredSubscription> all() {
    return active.all();
  }

  int replayCount() {
    return active.replayCount();
  }

  // ---- start and end

  void open(Outcome.Claimed claimed) {
    active.open(claimed);
    if (rights != null) {
      rights.report(claimed.subscriptions());
    }
  }

  /// Called when the access rules may have changed.
  void onPolicy() {
    active.onPolicy();
    if (rights != null && session.isOpen()) {
      rights.report(active.all());
    }
  }

  /// Called when the other policies have decided about the subscriptions again.
  void onReviewed() {
    active.updateGroups();
    if (rights != null) {
      rights.report(active.all());
    }
  }

  void end() {
    active.end();
  }

  /// Releases the exclusive subscriptions of a non-persistent session.
  ///
  /// @param dropped the callback to run once other clients can subscribe to these filters
  /// @return false if there are no exclusive subscriptions, in which case `dropped` does not run
  boolean dropExclusives(Runnable dropped) {
    if (exclusives.isEmpty()) {
      return false;
    }
    dropExclusives(List.copyOf(exclusives), dropped);
    return true;
  }

  private void dropExclusives(List<String> filters, Runnable dropped) {
    loop.lane()
        .submit(
            new Command.DropExclusive(session.clientId(), store.node(), filters),
            outcome -> dropped.run());
  }

  // ---- SUBSCRIBE and UNSUBSCRIBE

  /// Adds subscriptions that have already been authorized.
  ///
  /// @param policyVersion the version of the session's authorization policy at the time of that
  ///   check
  /// @param done receives a reason code for each subscription, in order, on this loop
  void add(List<StoredSubscription> requested, int policyVersion, Consumer<List<ReasonCode>> done) {
    assert loop.inEventLoop();
    if (remote.isCluster() && session.isPersistent() && active.areUnchanged(requested)) {
      renew(requested, policyVersion, done);
      return;
    }
    // Subscribe only after this node has delivered the messages already published on other nodes.
    // The new subscription must get such a message as a retained message or not at all, never as a
    // live message.
    remote.afterCatchingUp(
        loop,
        () -> {
          if (!session.isOpen()) {
            return;
          }
          if (session.isPersistent()) {
            addToPersistent(requested, policyVersion, done);
          } else {
            addToTransient(requested, policyVersion, done);
          }
        });
  }

  /// Handles a SUBSCRIBE that repeats the existing subscriptions of a persistent session in a
  /// cluster, as most devices do when they reconnect. If no retained message matches, nothing has
  /// to be written to the cluster log. The two waits for the other nodes,
  /// [RemoteNodes#afterAllKnow] and [RemoteNodes#afterCatchingUp], run in parallel.
  private void renew(
      List<StoredSubscription> requested, int policyVersion, Consumer<List<ReasonCode>> done) {
    int[] pending = {requested.size() + 1};
    boolean[] needsLog = {false};
    Runnable countDown =
        () -> {
          if (--pending[0] > 0 || !session.isOpen()) {
            return;
          }
          if (needsLog[0] || remote.mayBeBehind() || !active.areUnchanged(requested)) {
            addToPersistent(requested, policyVersion, done);
            return;
          }
          List<ReasonCode> reasons =
              requested.stream()
                  .map(subscription -> ReasonCode.granted(subscription.qos()))
                  .toList();
          List<StoredSubscription> withRetained =
              attachAll(
                  requested, policyVersion, reasons, Collections.nCopies(requested.size(), true));
          done.accept(reasons);
          requested.forEach(active::begin);
          withRetained.forEach(this::sendSystemValues);
        };
    Consumer<RetainedPage> found =
        page -> {
          needsLog[0] |= !page.messages().isEmpty() || page.next() != null;
          countDown.run();
        };
    remote.afterAllKnow(true, loop, countDown);
    remote.afterCatchingUp(
        loop,
        () ->
            loop.afterRetainedSubmitted(
                () ->
                    requested.forEach(
                        subscription ->
                            loop.lane()
                                .readRetained(subscription.filter().filter(), null, 1, found))));
  }

  private void addToPersistent(
      List<StoredSubscription> requested, int policyVersion, Consumer<List<ReasonCode>> done) {
    if (rights != null) {
      rights.onSubscribing(active::all, requested);
    }
    for (StoredSubscription subscription : requested) {
      if (subscription.filter().kind() == SubscriptionFilter.Kind.QUEUE) {
        openQueue(
            // ignore the outcome: if the queue cannot be opened, `Command.Subscribe` refuses the
            // filter
            subscription.filter(), unused -> {});
      }
    }
    loop.lane()
        .submit(
            new Command.Subscribe(session.clientId(), session.epoch(), requested),
            outcome -> {
              if (session.isOpen() && outcome instanceof Outcome.Subscribed subscribed) {
                finishAdding(
                    requested, policyVersion, subscribed.reasons(), subscribed.existed(), done);
              } else if (session.isOpen() && isTooLarge(outcome)) {
                done.accept(Collections.nCopies(requested.size(), ReasonCode.QUOTA_EXCEEDED));
              }
            });
  }

  private static boolean isTooLarge(Outcome outcome) {
    return outcome instanceof Outcome.Refused refused && refused.cause() == DropReason.TOO_LARGE;
  }

  private void openQueue(SubscriptionFilter filter, Consumer<Outcome> done) {
    Tenant tenant = session.tenant();
    String full = tenant == null ? null : tenant.openQueue(filter.text());
    if (full != null) {
      done.accept(new Outcome.Refused(ReasonCode.QUOTA_EXCEEDED, DropReason.TENANT_FULL, full));
      return;
    }
    loop.lane()
        .submit(
            new Command.OpenQueue(filter, settings.limits().queues()),
            outcome -> {
              if (tenant != null) {
                tenant.onQueueOpened(filter.text());
              }
              done.accept(outcome);
            });
  }

  /// Adds subscriptions to a non-persistent session. Only the store knows whether an `$exclusive`
  /// filter is free, and whether there is room for the queue of a `$queue` filter. So this method
  /// submits the requests for all such filters at once, and finishes after the last response.
  private void addToTransient(
      List<StoredSubscription> requested, int policyVersion, Consumer<List<ReasonCode>> done) {
    List<ReasonCode> reasons = new ArrayList<>(requested.size());
    List<Boolean> existed = new ArrayList<>(requested.size());
    int[] pending = {1};
    Runnable countDown =
        () -> {
          if (--pending[0] == 0 && session.isOpen()) {
            finishAdding(requested, policyVersion, reasons, existed, done);
          }
        };
    for (StoredSubscription subscription : requested) {
      int index = reasons.size();
      reasons.add(ReasonCode.granted(subscription.qos()));
      existed.add(has(subscription.filter()));
      if (subscription.filter().kind() == SubscriptionFilter.Kind.EXCLUSIVE) {
        pending[0]++;
        takeExclusive(
            subscription.filter().filter(),
            refused -> {
              if (refused != null) {
                reasons.set(index, refused.reason());
              }
              countDown.run();
            });
      } else if (subscription.filter().kind() == SubscriptionFilter.Kind.QUEUE) {
        pending[0]++;
        openQueue(
            subscription.filter(),
            outcome -> {
              if (outcome instanceof Outcome.Refused refused) {
                reasons.set(index, refused.reason());
              }
              countDown.run();
            });
      }
    }
    countDown.run();
  }

  /// Requests an exclusive subscription from the store.
  ///
  /// @param done receives the refusal, or null if the session now holds the subscription
  private void takeExclusive(String filter, Consumer<Outcome.@Nullable Refused> done) {
    if (exclusives.isEmpty()) {
      exclusives = new HashSet<>();
    }
    exclusives.add(filter);
    loop.lane()
        .submit(
            new Command.TakeExclusive(
                session.clientId(), store.node(), store.incarnation(), filter),
            outcome -> {
              if (outcome instanceof Outcome.Refused refused) {
                exclusives.remove(filter);
                done.accept(refused);
              } else {
                done.accept(null);
              }
            });
  }

  /// @return the subscriptions that get retained messages
  private List<StoredSubscription> attachAll(
      List<StoredSubscription> requested,
      int policyVersion,
      List<ReasonCode> reasons,
      List<Boolean> existed) {
    Policy policy = session.policy();
    List<StoredSubscription> withRetained = new ArrayList<>();
    for (int i = 0; i < requested.size(); i++) {
      StoredSubscription subscription = requested.get(i);
      if (reasons.get(i).isError()) {
        continue;
      }
      outbound.rights().onSubscribed(subscription.filter(), !has(subscription.filter()));
      active.attach(subscription);
      events.subscribed(loop, session.client(), subscription);
      if (settings.narrowsFilters()) {
        active.checkExisting(subscription.filter());
      } else if (policy.checksDelivery(session.client(), subscription.filter().filter())) {
        outbound.rights().checkDelivery(true);
      }
      boolean sends =
          subscription.filter().getsRetained()
              && (subscription.retainHandling() == 0 // [MQTT-3.3.1-9]
                  || subscription.retainHandling() == 1 && !existed.get(i)); // [MQTT-3.3.1-10]
      if (sends) {
        withRetained.add(subscription);
      }
    }
    if (policyVersion != session.policyVersion()) {
      onPolicy();
    }
    return withRetained;
  }

  private void finishAdding(
      List<StoredSubscription> requested,
      int policyVersion,
      List<ReasonCode> reasons,
      List<Boolean> existed,
      Consumer<List<ReasonCode>> done) {
    List<StoredSubscription> withRetained = attachAll(requested, policyVersion, reasons, existed);
    Runnable sendResponse =
        () -> {
          if (session.isOpen()) {
            respond(
                reasons, withRetained, done.andThen(unused -> requested.forEach(active::begin)));
          }
        };
    // Send the SUBACK only once all nodes know the subscriptions, because a message that is
    // published on another node after the SUBACK must reach this client.
    boolean durable =
        session.isPersistent()
            || requested.stream()
                .anyMatch(
                    subscription -> subscription.filter().kind() == SubscriptionFilter.Kind.QUEUE);
    active.placeReplays(() -> remote.afterAllKnow(durable, loop, sendResponse));
  }

  private void respond(
      List<ReasonCode> reasons,
      List<StoredSubscription> withRetained,
      Consumer<List<ReasonCode>> done) {
    if (withRetained.isEmpty()) {
      done.accept(reasons);
      return;
    }
    Runnable sendResponse =
        () -> {
          done.accept(reasons);
          withRetained.forEach(this::sendSystemValues);
        };
    loop.afterRetainedSubmitted(
        () -> {
          if (session.isOpen()) {
            outbound.retained().begin(withRetained, this::has, sendResponse);
          }
        });
  }

  private void sendSystemValues(StoredSubscription subscription) {
    if (subscription.filter().filter().startsWith("$SYS")) {
      for (Message value : system.matching(subscription.filter().filter())) {
        outbound.retained().send(value, subscription);
      }
    }
  }

  /// Removes subscriptions.
  ///
  /// @param done receives, for each filter in order, whether the subscription existed. Called on
  ///   this loop
  void remove(List<SubscriptionFilter> filters, Consumer<List<Boolean>> done) {
    assert loop.inEventLoop();
    if (session.isPersistent()) {
      removeFromPersistent(filters, done);
      return;
    }
    List<Boolean> existed = new ArrayList<>(filters.size());
    List<String> dropped = new ArrayList<>();
    for (SubscriptionFilter filter : filters) {
      boolean had = forget(filter);
      existed.add(had);
      if (had && filter.kind() == SubscriptionFilter.Kind.EXCLUSIVE) {
        exclusives.remove(filter.filter());
        dropped.add(filter.filter());
      }
    }
    if (!dropped.isEmpty()) {
      dropExclusives(dropped, () -> {});
    }
    done.accept(existed);
  }

  private void removeFromPersistent(
      List<SubscriptionFilter> filters, Consumer<List<Boolean>> done) {
    List<Boolean> existed = new ArrayList<>(filters.size());
    for (List<SubscriptionFilter> part :
        filters.isEmpty()
            ? List.of(filters)
            : Parts.of(filters, filter -> filter.text().length())) {
      loop.lane()
          .submit(
              new Command.Unsubscribe(session.clientId(), session.epoch(), part),
              outcome -> {
                if (session.isOpen() && outcome instanceof Outcome.Unsubscribed ended) {
                  part.forEach(this::forget);
                  existed.addAll(ended.existed());
                  if (existed.size() == filters.size()) {
                    done.accept(existed);
                  }
                }
              });
    }
  }

  /// Ends a subscription at an operator's request. The client is not notified, because MQTT has no
  /// packet for that.
  ///
  /// @param done receives whether the subscription existed, or null if the session has ended.
  ///   Called on this loop
  public void withdraw(SubscriptionFilter filter, Consumer<@Nullable Boolean> done) {
    assert loop.inEventLoop();
    if (!session.isPersistent()) {
      remove(List.of(filter), existed -> done.accept(existed.getFirst()));
      return;
    }
    loop.lane()
        .submit(
            new Command.Unsubscribe(session.clientId(), session.epoch(), List.of(filter)),
            outcome -> {
              if (outcome instanceof Outcome.Unsubscribed ended) {
                if (session.isOpen()) {
                  forget(filter);
                }
                done.accept(ended.existed().getFirst());
              } else {
                done.accept(null);
              }
            });
  }

  private boolean forget(SubscriptionFilter filter) {
    Subscription subscriber = active.remove(filter);
    if (subscriber == null) {
      return false;
    }
    outbound.rights().onUnsubscribed(filter);
    events.unsubscribed(loop, session.client(), subscriber.stored);
    outbound.retained().stop(filter);
    return true;
  }
}

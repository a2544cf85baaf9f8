package io.relais.broker.administration;

import io.relais.broker.count.Counter;
import io.relais.broker.forwarding.AppliedMessages;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.limit.MessageLimits;
import io.relais.broker.loop.Inbox;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.ChosenMembers;
import io.relais.broker.routing.DeliveryOutcome;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Route;
import io.relais.broker.routing.SubscriptionTree;
import io.relais.broker.routing.Tap;
import io.relais.broker.session.Session;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.settings.LiveTopicOptions;
import io.relais.broker.settings.TopicOptions;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.cluster.Store;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Topics;
import io.relais.storage.Command;
import io.relais.storage.DelayedMessage;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import io.relais.storage.OwnMatch;
import io.relais.storage.SetAsideMessage;
import io.relais.storage.State.RetainedPage;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Lets operators publish messages, and read published, retained and delayed messages.
///
/// Owner: any thread.
public final class Messages {
  private final Store store;
  private final SubscriptionTree tree;
  private final RemoteNodes remote;
  private final AppliedMessages applied;
  private final List<Distributor> distributors;
  private final Supplier<BrokerSettings> settings;
  private final Supplier<Tenancy> tenancy;
  private final LiveTopicOptions topicOptions;
  private final AdminExecutor adminExecutor;

  Messages(
      Store store,
      SubscriptionTree tree,
      RemoteNodes remote,
      AppliedMessages applied,
      List<Distributor> distributors,
      Supplier<BrokerSettings> settings,
      Supplier<Tenancy> tenancy,
      LiveTopicOptions topicOptions,
      AdminExecutor adminExecutor) {
    this.topicOptions = topicOptions;
    this.tenancy = tenancy;
    this.settings = settings;
    this.store = store;
    this.tree = tree;
    this.remote = remote;
    this.applied = applied;
    this.distributors = distributors;
    this.adminExecutor = adminExecutor;
  }

  /// Publishes a message. Access rules do not apply.
  ///
  /// @return a future that fails with [Administration.Refused] if the message exceeds the
  ///   [MessageLimits], or the store refuses it
  public CompletableFuture<AckLevel> publish(Message message) {
    MessageLimits.Violation violation = limits().checkAllowingDeletion(message);
    if (violation != null) {
      return refused(violation.reason(), violation.detail());
    }
    TopicOptions options = topicOptions.of(message.topic());
    if (options == null) {
      return publishChecked(message);
    }
    Message completed = topicOptions.apply(options, message, store.logTimeMillis(), false);
    if (options.qosOf(message.qos()) == message.qos()) {
      return publishChecked(completed);
    }
    if (!store.hasQuorum()) {
      return publishNotUpgraded(completed);
    }
    return publishChecked(completed.withQos(1))
        .exceptionallyCompose(
            failure ->
                failure instanceof Administration.Refused
                        || failure.getCause() instanceof Administration.Refused
                    ? publishNotUpgraded(completed)
                    : CompletableFuture.failedFuture(failure));
  }

  private CompletableFuture<AckLevel> publishNotUpgraded(Message message) {
    Loop loop = distributors.getFirst().loop();
    loop.eventLoop().execute(() -> loop.counters().increment(Counter.PUBLISH_NOT_UPGRADED));
    return publishChecked(message);
  }

  /// Returns the QoS that a message gets after `mqtt.topic-options` have been applied.
  public int qosOf(String topic, int publishedQos) {
    TopicOptions options = topicOptions.of(topic);
    return options == null ? publishedQos : options.qosOf(publishedQos);
  }

  private CompletableFuture<AckLevel> publishChecked(Message message) {
    DelayedTopic delayed = DelayedTopic.parse(message.topic());
    if (delayed != null) {
      return delay(message, delayed);
    }
    if (message.topic().startsWith(DelayedTopic.PREFIX)) {
      return refused(ReasonCode.TOPIC_NAME_INVALID, "expected " + DelayedTopic.SHAPE);
    }
    if (Topics.isReserved(message.topic())) {
      return refused(ReasonCode.NOT_AUTHORIZED, "only the broker can publish to this topic");
    }
    return send(message);
  }

  /// The limits that [#publish] applies at present.
  public MessageLimits limits() {
    return settings.get().messageLimits();
  }

  /// Sends a message to one session.
  ///
  /// @return whether it was sent or queued
  public CompletableFuture<Boolean> publishTo(String clientId, Message message) {
    MessageLimits.Violation violation = limits().check(message);
    if (violation != null) {
      return refused(violation.reason(), violation.detail());
    }
    CompletableFuture<Outcome> queued =
        message.qos() > 0 && store.isPersistent(clientId)
            ? adminExecutor.submit(new Command.QueueFor(clientId, message))
            : CompletableFuture.completedFuture(Outcome.DONE);
    return queued.thenCompose(
        outcome -> {
          Administration.Refused.throwIf(outcome);
          return outcome.equals(new Outcome.Found(true))
              ? CompletableFuture.completedFuture(true)
              : adminExecutor
                  .querySessions(List.of(clientId), session -> sendTo(session, message))
                  .thenApply(sent -> sent.getOrDefault(clientId, false));
        });
  }

  private static boolean sendTo(Session session, Message message) {
    session.loop().updateTime();
    OwnMatch match = OwnMatch.of(session.subscriptions().all(), message);
    return match != null && session.outbound().sendOwn(message, match) != DeliveryOutcome.DROPPED;
  }

  private static <T> CompletableFuture<T> refused(ReasonCode reason, String description) {
    return CompletableFuture.failedFuture(new Administration.Refused(reason, description));
  }

  private CompletableFuture<AckLevel> delay(Message message, DelayedTopic delayed) {
    long millis = delayed.seconds() * 1000;
    long dueMillis = store.logTimeMillis() + millis;
    return adminExecutor
        .submit(new Command.Delay(message.delayed(delayed.topic(), millis), dueMillis, null, 0, 0))
        .thenApply(
            outcome -> {
              Administration.Refused.throwIf(outcome);
              return AckLevel.of(store);
            });
  }

  /// Publishes on a loop that is selected by the publisher, or by the topic if there is no
  /// publisher, so that related messages stay in order.
  private CompletableFuture<AckLevel> send(Message message) {
    Distributor distributor =
        distributors.get(
            Math.floorMod(
                Objects.requireNonNullElse(message.publisher(), message.topic()).hashCode(),
                distributors.size()));
    Loop loop = distributor.loop();
    var sent = new CompletableFuture<AckLevel>();
    loop.eventLoop()
        .execute(
            () -> {
              loop.updateTime();
              Route route = distributor.routes().of(message.topic(), message.topicBytes());
              if (route.copier() != null) {
                loop.storeCopy(route.copier(), message, true, null);
              }
              boolean needsStore =
                  message.retain()
                      || route.isDurable(message.qos())
                      || message.qos() > 0 && store.isShared();
              if (!needsStore) {
                if (route.recorded()) {
                  loop.record(message);
                }
                distributor.publish(message);
                sent.complete(AckLevel.RECEIVED);
                return;
              }
              Tenant tenant = tenancy.get().ofTopic(message.topic());
              if (tenant != null && route.isDurable(message.qos())) {
                tenant.makeRoom(message.bytes(), loop.lane());
              }
              store(distributor, message, distributor.choose(message, route), sent);
            });
    return sent;
  }

  private void store(
      Distributor distributor,
      Message message,
      ChosenMembers chosen,
      CompletableFuture<AckLevel> sent) {
    var append =
        new Command.Append(
            message, null, 0, 0, chosen.served(store.node()), System.currentTimeMillis());
    Consumer<Outcome> answer =
        outcome -> {
          if (outcome instanceof Outcome.Appended stored) {
            distributor.chooseWhereQueueEnded(message, chosen, stored);
            sent.complete(AckLevel.of(store));
          } else if (outcome instanceof Outcome.Refused refused) {
            sent.completeExceptionally(new Administration.Refused(refused.reason(), refused.why()));
          }
        };
    applied.appendAndDeliver(
        distributor.loop(), append, null, to -> to.publishStored(message, chosen), answer);
  }

  /// Publishes a broker event at QoS 0, if events are enabled.
  ///
  /// @param topic a topic that begins with `$events/`
  public void publishEvent(String topic, byte[] payload) {
    if (!settings.get().mqtt().events()) {
      return;
    }
    Distributor distributor = distributors.getFirst();
    Loop loop = distributor.loop();
    try {
      loop.eventLoop().execute(() -> distributor.publish(Message.of(topic, payload, 0, false)));
    } catch (RejectedExecutionException e) {
      throw new IllegalStateException("The broker is stopping", e);
    }
  }

  /// Passes all messages that match the filter to the [Tap], a receiver without a session, until
  /// [#untap] is called.
  public void tap(String filter, Tap tap) {
    tree.add(filter, tap);
  }

  /// Completes when the other nodes know the filters that were registered with [#tap], and so
  /// forward matching messages to this node. Also waits until this node has stored the messages
  /// that were retained earlier on those nodes.
  public CompletableFuture<Boolean> afterAllKnow() {
    var known = new CompletableFuture<Boolean>();
    Loop loop = distributors.getFirst().loop();
    Runnable catchUp = () -> remote.afterCatchingUp(loop, () -> known.complete(true));
    loop.eventLoop().execute(() -> remote.afterAllKnow(false, loop, catchUp));
    return known;
  }

  /// Completes when all messages that clients have already sent to this node have been delivered to
  /// the receivers registered with [#tap]. It waits until each loop has read its sockets once more,
  /// the store has responded to the loop's commands, and the messages have been delivered.
  public CompletableFuture<?> afterArrived() {
    return CompletableFuture.allOf(
            distributors.stream()
                .map(distributor -> afterArrived(distributor.loop()))
                .toArray(CompletableFuture<?>[]::new))
        .thenCompose(unused -> afterStoredAreDelivered());
  }

  /// Completes when the messages that the store has already processed have been delivered to the
  /// receivers registered with [#tap]. Those deliveries are queued as tasks on the first loop, so
  /// this method queues one more task behind them.
  private CompletableFuture<Boolean> afterStoredAreDelivered() {
    var done = new CompletableFuture<Boolean>();
    Inbox inbox = distributors.getFirst().loop().inbox();
    inbox.add(() -> done.complete(true));
    inbox.wake();
    return done;
  }

  private CompletableFuture<?> afterArrived(Loop loop) {
    var done = new CompletableFuture<Boolean>();
    Runnable awaitStore =
        () -> {
          if (store.hasQuorum()) {
            loop.lane().look(state -> true, done::complete);
            loop.flushLane();
          } else {
            done.complete(true);
          }
        };
    // Make sure that the loop reads its sockets before `awaitStore` runs. A loop reads its sockets
    // between two nested timers, but not between two ordinary tasks.
    loop.eventLoop()
        .schedule(
            () -> loop.eventLoop().schedule(awaitStore, 1, TimeUnit.MILLISECONDS),
            0,
            TimeUnit.MILLISECONDS);
    return done;
  }

  /// Counts the links that were opened to other nodes. Before each of them, a [Tap] may have missed
  /// messages.
  public long linksOpened() {
    return remote.linksOpened();
  }

  public void untap(String filter, Tap tap) {
    tree.remove(filter, tap);
  }

  public CompletableFuture<RetainedPage> retained(
      String filter, @Nullable String after, int limit) {
    return adminExecutor.queryState(state -> state.readRetained(filter, after, limit));
  }

  /// Messages that will be published later, in the order in which they were received.
  public CompletableFuture<List<DelayedMessage>> delayed(long afterId, int limit) {
    return adminExecutor.queryState(state -> state.readDelayed(afterId, limit));
  }

  /// See [io.relais.storage.KeptState#readSetAside].
  public CompletableFuture<List<SetAsideMessage>> setAside(
      String destination, long from, long below, int limit) {
    return adminExecutor.queryState(state -> state.readSetAside(destination, from, below, limit));
  }
}

package io.relais.broker.inbound;

import io.relais.broker.client.SessionStatus;
import io.relais.broker.count.Counter;
import io.relais.broker.inbound.PublishAcks.Owed;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.ChosenMembers;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Route;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.trace.MessageTrace;
import io.relais.cluster.ordering.Lane;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Submits a publisher's messages to the store, and acknowledges or refuses each message according
/// to the outcome.
///
/// Owner: the session's loop. Created for the first message that needs the store or another node.
/// Limits: the tenant's storage quota, and the limits of [PublishAcks].
final class StoreSubmitter {
  private final SessionStatus session;
  private final Loop loop;
  private final Distributor distributor;
  private final String clientId;
  private final boolean v5;
  private final boolean persistent;
  private final PublishPaths paths;
  private final PublishAcks acks;
  private final PublishObserver observer;
  private final Supplier<Tenancy> tenancy;

  private Lane.@Nullable Series series;

  StoreSubmitter(
      SessionStatus session,
      Distributor distributor,
      PublishPaths paths,
      PublishAcks acks,
      PublishObserver observer,
      Supplier<Tenancy> tenancy) {
    this.tenancy = tenancy;
    this.session = session;
    this.loop = session.loop();
    this.distributor = distributor;
    this.clientId = session.clientId();
    this.v5 = session.client().version().isV5();
    this.persistent = session.isPersistent();
    this.paths = paths;
    this.acks = acks;
    this.observer = observer;
  }

  /// Sends the message to the store, which puts it into the queues of persistent sessions. With QoS
  /// 2, and in a cluster, the other subscribers also get it only after it is stored.
  ///
  /// @param unmatched whether it is certain that the message has no subscribers
  void store(Delivery delivery, Route route, ChosenMembers members, boolean unmatched, Owed asked) {
    Message message = delivery.message();
    if (refuseIfTenantIsFull(message, route, asked)) {
      return;
    }
    Tenant visited = makeRoomInVisited(message, route);
    boolean mayBeRefused =
        loop.lane().isNearLimit() || visited != null && visited.settings().storedBytes() > 0;
    Owed owed = mayBeRefused ? acks.awaitingStore(asked) : asked;

    Command.Append append =
        appendOf(message, route, members, session.epoch(), trackedId(owed), owed.isAhead());
    Consumer<Outcome> stored =
        outcome -> {
          if (outcome instanceof Outcome.Appended appended && !appended.duplicate()) {
            distributor.chooseWhereQueueEnded(message, members, appended);
          }
          onStored(outcome, message, unmatched, owed);
        };
    paths.append(append, series(owed), mayBeRefused, route, members, owed.trace(), stored);
    observer.onSubmitted(route, owed.trace());
    if (owed.isAhead()) {
      acks.acknowledgeAhead(owed, acks.successReason(unmatched));
    }
  }

  /// Like [#store], for a message that was raised from QoS 0 to 1, and so gets no acknowledgement.
  /// Subscribers get it only once the store has accepted it.
  ///
  /// @param survives whether the store keeps the message
  /// @param fallback delivers the message at QoS 0 if it is refused
  void storeUpgraded(
      Delivery delivery,
      Route route,
      ChosenMembers members,
      boolean survives,
      UpgradedMessages upgraded,
      Runnable fallback) {
    Message message = delivery.message();
    MessageTrace trace = delivery.trace();
    Tenant charged = survives ? session.tenant() : null;
    if (charged != null && charge(charged, message, route) != null) {
      upgraded.afterPending(fallback);
      return;
    }
    var unused = makeRoomInVisited(message, route);
    // The publisher sends nothing again, so the message must outlive its session's move to another
    // node. A retained one must not, because it could replace a value that was published there.
    long epoch = message.retain() ? session.epoch() : 0;
    Command.Append append = appendOf(message, route, members, epoch, 0, false);
    Consumer<Outcome> stored =
        outcome -> {
          if (charged != null) {
            charged.onStored(message.bytes());
          }
          observer.onStored(outcome, trace);
          if (outcome instanceof Outcome.Appended appended) {
            distributor.chooseWhereQueueEnded(message, members, appended);
          } else if (paths.wasDeliveredEarly(append)) {
            loop.counters().increment(Counter.PUBLISH_NOT_UPGRADED);
          } else {
            fallback.run();
          }
          upgraded.onOutcome(outcome instanceof Outcome.Refused);
        };
    paths.append(append, upgraded.begin(), true, route, members, trace, stored);
    observer.onSubmitted(route, trace);
  }

  private Command.Append appendOf(
      Message message,
      Route route,
      ChosenMembers members,
      long epoch,
      int trackedId,
      boolean isAcknowledged) {
    return new Command.Append(
        message,
        clientId,
        epoch,
        trackedId,
        members.served(loop.node()),
        route.arrivalMillis(),
        isAcknowledged);
  }

  /// @return the tenant to whose topic a client outside of all tenants publishes, or null
  private @Nullable Tenant makeRoomInVisited(Message message, Route route) {
    Tenant visited = session.tenant() == null ? tenancy.get().ofTopic(message.topic()) : null;
    if (visited != null && route.isDurable(message.qos())) {
      visited.makeRoom(message.bytes(), loop.lane());
    }
    return visited;
  }

  /// Sends a delayed message to the store, which publishes it later.
  void delay(Delivery delivery, Route route, DelayedTopic delayed, Owed owed) {
    long delayMillis = delayed.seconds() * 1000;
    // The expiry interval starts only when the message is published, after the delay.
    Message message = delivery.message().delayed(delayed.topic(), delayMillis);
    if (refuseIfTenantIsFull(message, route, owed)) {
      return;
    }
    long atMillis = loop.nowMillis() + delayMillis;
    loop.lane()
        .submit(
            new Command.Delay(message, atMillis, clientId, session.epoch(), trackedId(owed)),
            outcome -> onStored(outcome, message, false, owed));
  }

  /// Enforces the storage quota of the publisher's tenant. The store checks other publishers.
  private boolean refuseIfTenantIsFull(Message message, Route route, Owed owed) {
    Tenant tenant = session.tenant();
    if (tenant == null || !owed.survives()) {
      return false;
    }
    String full = charge(tenant, message, route);
    if (full == null) {
      return false;
    }
    var refused = new Outcome.Refused(ReasonCode.QUOTA_EXCEEDED, DropReason.TENANT_FULL, full);
    answer(refused, message, false, acks.awaitingStore(owed));
    return true;
  }

  /// @return null if the tenant has room for the message, otherwise the reason
  private @Nullable String charge(Tenant tenant, Message message, Route route) {
    boolean isDeletion = isDeletion(message, route, tenant);
    if (!isDeletion) {
      tenant.makeRoom(message.bytes(), loop.lane());
    }
    return tenant.submit(message.bytes(), isDeletion);
  }

  /// Whether the message deletes a retained message, and so is allowed even if the tenant has
  /// reached its storage quota. A deletion that would also be queued for subscribers is allowed
  /// only while the tenant is below twice its quota, so that deletions cannot fill the queues.
  private static boolean isDeletion(Message message, Route route, Tenant tenant) {
    return message.retain()
        && message.payload().length == 0
        && route.delayed() == null
        && (!route.isDurable(message.qos()) || tenant.hasReserveLeft());
  }

  /// Returns the publisher's `Lane.Series` for an MQTT 3.x message whose acknowledgement waits for
  /// the store, and null otherwise. If the store refuses one message of a series, it refuses all
  /// later ones too. This keeps the order, because a 3.x client learns of a refusal only by losing
  /// its connection, and then resends the refused message and all later messages.
  private Lane.@Nullable Series series(Owed owed) {
    if (v5 || owed.qos() == 0 || owed.isAhead()) {
      return null;
    }
    if (series == null) {
      series = new Lane.Series();
    }
    return series;
  }

  /// Returns the packet ID that the store must remember until PUBREL arrives, or 0 if there is
  /// none.
  private int trackedId(Owed owed) {
    return persistent && owed.qos() == 2 ? owed.packetId() : 0;
  }

  /// Handles the store's response.
  ///
  /// @param unmatched whether the topic had no subscribers
  private void onStored(Outcome outcome, Message message, boolean unmatched, Owed owed) {
    assert loop.inEventLoop();
    Tenant tenant = session.tenant();
    if (tenant != null && owed.survives()) {
      tenant.onStored(message.bytes());
    }
    answer(outcome, message, unmatched, owed);
  }

  private void answer(Outcome outcome, Message message, boolean unmatched, Owed owed) {
    observer.onStored(outcome, owed.trace());
    if (owed.isAhead()) {
      if (outcome instanceof Outcome.Refused refused) {
        loop.dropped(refused.cause(), null, message, owed.qos());
      }
      acks.onCaughtUp();
      return;
    }
    if (!session.isOpen()) {
      return;
    }
    switch (outcome) {
      case Outcome.Appended appended -> {
        if (owed.qos() > 0) {
          boolean hasNoSubscribers = unmatched && !appended.duplicate() && appended.matched() == 0;
          acks.complete(owed, acks.successReason(hasNoSubscribers), level(owed, appended));
        }
      }
      case Outcome.Refused refused -> onRefused(refused, message, owed);
      default -> throw new IllegalStateException("A message came to " + outcome);
    }
  }

  private void onRefused(Outcome.Refused refused, Message message, Owed owed) {
    if (refused.reason() == ReasonCode.SESSION_TAKEN_OVER) {
      return; // the connection is about to close; do not acknowledge an unstored message
    }
    loop.counters().increment(Counter.PUBLISH_REFUSED);
    if (owed.qos() > 0) {
      loop.counters().increment(Counter.STORE_REFUSED_PUBLISHES);
    }
    loop.dropped(refused.cause(), null, message, owed.qos());
    observer.onRefused(message.topic(), refused.reason(), refused.why());
    if (owed.qos() > 0 && !v5) {
      acks.closeRefused(owed, refused.reason(), refused.why());
    } else if (owed.qos() > 0) {
      // The queue may belong to another user or tenant, so only operators learn its name.
      String reason =
          refused.cause() == DropReason.QUEUE_FULL || refused.cause() == DropReason.NO_ROOM
              ? "A matching queue is full"
              : refused.why();
      Properties properties = Properties.builder().add(Property.REASON_STRING, reason).build();
      acks.complete(owed, refused.reason(), properties);
    }
  }

  /// Returns the properties for the acknowledgement that report how safely the message was stored
  /// ([AckLevel]), if the client requested such a level.
  private Properties level(Owed owed, Outcome.Appended appended) {
    if (owed.requestedLevel() == null) {
      return Properties.NONE;
    }
    boolean survives = owed.survives() || appended.matched() > 0;
    return (survives ? paths.storedLevel() : AckLevel.RECEIVED).answer();
  }
}

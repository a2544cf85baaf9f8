package io.relais.broker.session;

import io.relais.broker.BrokerSettings;
import io.relais.broker.FilterCheck;
import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rules;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.count.Counter;
import io.relais.broker.device.DeviceMemory;
import io.relais.broker.loop.Loop;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.Packet;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ProtocolVersion;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.SubscriptionFilter;
import io.relais.storage.DurableSubscriptions;
import io.relais.storage.StoredSubscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles a SUBSCRIBE: checks each filter, applies the access rules, and adds the subscriptions.
/// One SUBACK covers all filters, in their order. [MQTT-3.8.4-5]
///
/// Owner: the session's loop.
public final class SubscribeRequest {
  private static final int REPLAYS_MAX = 16;

  private final BrokerSettings settings;
  private final FilterCheck filterCheck;
  private final DurableSubscriptions durable;
  private final DeviceMemory devices;
  private final Session session;
  private final Client client;
  private final Packet.Subscribe subscribe;
  private final int policyVersion; // when the first filter was authorized
  private final @Nullable ReasonCode[] reasons;
  private final List<StoredSubscription> wanted = new ArrayList<>();
  private final List<Integer> places =
      new ArrayList<>(); // where the reason for each of `wanted` goes
  private @Nullable String why;
  private int next; // the index in `wanted` of the next filter to authorize

  /// @throws MalformedPacket if the standard requires closing the connection
  public SubscribeRequest(
      Session session,
      Packet.Subscribe subscribe,
      BrokerSettings settings,
      FilterCheck filterCheck,
      DurableSubscriptions durable,
      DeviceMemory devices)
      throws MalformedPacket {
    this.settings = settings;
    this.filterCheck = filterCheck;
    this.durable = durable;
    this.devices = devices;
    this.session = session;
    this.client = session.client();
    this.subscribe = subscribe;
    this.policyVersion = session.status().policyVersion();
    this.reasons = new ReasonCode[subscribe.subscriptions().size()];
    int id = subscribe.properties().intValue(Property.SUBSCRIPTION_IDENTIFIER, 0);
    int fresh = 0;
    int newReplays = 0;
    for (int i = 0; i < reasons.length; i++) {
      Packet.Subscription asked = subscribe.subscriptions().get(i);
      FilterCheck.Passed passed = check(i, asked);
      if (passed == null) {
        continue;
      }
      SubscriptionFilter filter = passed.filter();
      if (filter.kind() == SubscriptionFilter.Kind.REPLAY
          && !session.subscriptions().has(filter)
          && session.subscriptions().replayCount() + ++newReplays > REPLAYS_MAX) {
        refuse(
            i, ReasonCode.QUOTA_EXCEEDED, "a session can have at most " + REPLAYS_MAX + " replays");
        continue;
      }
      if (!session.subscriptions().has(filter)
          && session.subscriptions().count() + ++fresh > settings.limits().subscriptions()) {
        refuse(
            i,
            ReasonCode.QUOTA_EXCEEDED,
            "the session already has %d subscriptions, which is the limit (limits.subscriptions)"
                .formatted(settings.limits().subscriptions()));
        continue;
      }
      if (!session.connection().maySubscribe()) {
        session.loop().counters().increment(Counter.RATE_LIMITED_SUBSCRIBES);
        refuse(i, ReasonCode.QUOTA_EXCEEDED, "the client subscribes too fast (limits.rates)");
        continue;
      }
      places.add(i);
      boolean bridged = session.isBridge() && !filter.isShared();
      wanted.add(
          new StoredSubscription(
              filter,
              passed.qos(),
              asked.noLocal() || bridged,
              asked.retainAsPublished() || bridged,
              asked.retainHandling(),
              id));
    }
  }

  /// Parses a filter from a client.
  ///
  /// @throws MalformedPacket if it is invalid. This closes the connection [MQTT-4.7.3-1]
  ///   [v3:MQTT-4.8.0-1]
  static SubscriptionFilter parse(String text) throws MalformedPacket {
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      throw new MalformedPacket(
          ReasonCode.MALFORMED_PACKET, "Not a valid topic filter: " + e.getMessage());
    }
  }

  private FilterCheck.@Nullable Passed check(int place, Packet.Subscription asked)
      throws MalformedPacket {
    SubscriptionFilter filter = parse(asked.filter());
    if (filter.kind() == SubscriptionFilter.Kind.SHARED && asked.noLocal()) {
      throw new MalformedPacket( // [MQTT-3.8.3-4]
          ReasonCode.PROTOCOL_ERROR, "No Local cannot be used with a shared subscription");
    }
    return switch (filterCheck.of(client, filter, asked.qos(), asked.noLocal())) {
      case FilterCheck.Passed passed -> passed;
      case FilterCheck.Refused(ReasonCode reason, String because) -> {
        refuse(place, reason, because);
        yield null;
      }
    };
  }

  private void refuse(int place, ReasonCode reason, String because) {
    noteRefusal(subscribe.subscriptions().get(place).filter(), "subscription-refused", because);
    reasons[place] = reason;
    why = because;
  }

  /// @param done gets the SUBACK, on the loop
  public void run(Consumer<Packet> done) {
    Policy policy = session.status().policy();
    while (next < wanted.size()) {
      StoredSubscription subscription = wanted.get(next);
      Policy.Verdict verdict =
          policy.isOpen()
              ? Policy.Verdict.ALLOW
              : policy.maySubscribe(
                  client,
                  subscription.filter().filter(),
                  subscription.qos(),
                  later ->
                      session
                          .loop()
                          .eventLoop()
                          .execute(
                              () -> {
                                if (decide(later)) {
                                  run(done);
                                }
                              }));
      if (verdict == Policy.Verdict.LATER || !decide(verdict)) {
        return;
      }
    }
    if (wanted.isEmpty()) {
      done.accept(suback());
      return;
    }
    session
        .subscriptions()
        .add(
            wanted,
            policyVersion,
            made -> {
              for (int i = 0; i < made.size(); i++) {
                reasons[places.get(i)] = made.get(i);
                if (made.get(i) == ReasonCode.QUOTA_EXCEEDED) {
                  refuse(places.get(i), made.get(i), refused(wanted.get(i).filter()));
                }
              }
              if (policyVersion != session.status().policyVersion()) {
                session.requestRecheck(true); // an earlier recheck did not include these filters
              }
              done.accept(suback());
            });
  }

  private String refused(SubscriptionFilter filter) {
    if (filter.kind() == SubscriptionFilter.Kind.EXCLUSIVE) {
      return "another client already has this exclusive subscription";
    }
    session.loop().counters().increment(Counter.STORE_REFUSED_SUBSCRIBES);
    if (filter.kind() == SubscriptionFilter.Kind.QUEUE && !durable.hasQueue(filter)) {
      return "this queue does not exist, and there is no room for another one (limits.queues)";
    }
    return "there is not enough memory for more subscriptions";
  }

  /// @return false if there will be no SUBACK
  private boolean decide(Policy.Verdict verdict) {
    if (verdict == Policy.Verdict.FAILED) {
      session.connection().closeUndecided(ConnectionControl.POLICY_FAILED);
      return false;
    }
    if (verdict == Policy.Verdict.ALLOW || isNarrowed(wanted.get(next).filter())) {
      next++;
      return true;
    }
    int place = places.get(next);
    places.subList(next, next + 1).clear();
    noteRefusal(
        wanted.remove(next).filter().text(),
        "subscription-not-authorized",
        "the access rules must allow every topic that this filter matches");
    reasons[place] = ReasonCode.NOT_AUTHORIZED;
    why = "this client is not allowed to subscribe to this filter";
    return true;
  }

  private boolean isNarrowed(SubscriptionFilter filter) {
    // Another kind of policy may not check deliveries.
    return settings.narrowsFilters()
        && session.status().rules() != null
        && !session.status().hasOtherPolicies()
        && Rules.narrows(session.status().policy(), client, filter);
  }

  /// Many clients ignore their SUBACK, so the device list shows the first refusal.
  private void noteRefusal(String filter, String reason, String detail) {
    Loop loop = session.loop();
    if (why == null && devices.wantsRefusedMessage()) {
      devices.onRefusedMessage(client, loop.nowMillis(), filter, reason, detail);
    }
  }

  private Packet suback() {
    ProtocolVersion version = client.version();
    List<ReasonCode> all = new ArrayList<>(reasons.length);
    boolean failed = false;
    for (int i = 0; i < reasons.length; i++) {
      ReasonCode known = reasons[i];
      ReasonCode reason = known == null ? ReasonCode.UNSPECIFIED_ERROR : known;
      // In 3.1, SUBACK has no code for an error. So it grants the subscription, but nothing is
      // delivered.
      boolean saysGranted = version == ProtocolVersion.MQTT_3_1 && reason.isError();
      all.add(saysGranted ? ReasonCode.granted(subscribe.subscriptions().get(i).qos()) : reason);
      failed |= all.getLast().isError();
    }
    Properties properties =
        failed && version.isV5() && why != null
            ? Properties.builder().add(Property.REASON_STRING, why).build()
            : Properties.NONE;
    return new Packet.Suback(subscribe.packetId(), properties, all);
  }
}

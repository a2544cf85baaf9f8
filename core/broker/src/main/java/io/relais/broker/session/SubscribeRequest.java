package io.relais.broker.session;

import io.relais.broker.access.Client;
import io.relais.broker.access.Policy;
import io.relais.broker.access.Rules;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.count.Counter;
import io.relais.broker.device.DeviceMemory;
import io.relais.broker.loop.Loop;
import io.relais.broker.settings.BrokerSettings;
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
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles a SUBSCRIBE: checks each filter, applies the access rules, and adds the subscriptions.
/// One SUBACK covers all filters of a packet, in their order. [MQTT-3.8.4-5]
///
/// A request can combine several consecutive packets, so that they wait for the store only once.
///
/// Owner: the session's loop. Limits: packets are combined only up to a total of
/// [#JOINED_FILTERS_MAX] filters.
public final class SubscribeRequest {
  private static final int REPLAYS_MAX = 16;
  private static final int JOINED_FILTERS_MAX = 1_000;
  private static final String NO_MEMORY = "there is not enough memory for more subscriptions";

  /// The response for one filter.
  private static final class Result {
    final Packet.Subscription requested;
    ReasonCode reason = ReasonCode.UNSPECIFIED_ERROR;
    @Nullable String reasonString;

    Result(Packet.Subscription requested) {
      this.requested = requested;
    }
  }

  private final BrokerSettings settings;
  private final FilterCheck filterCheck;
  private final DurableSubscriptions durable;
  private final DeviceMemory devices;
  private final Session session;
  private final Client client;
  private final List<Packet.Subscribe> packets = new ArrayList<>(1);
  // the version of the session's authorization policy when the first filter was authorized
  private final int policyVersion;
  private final List<Result> results = new ArrayList<>(); // for the filters of all packets
  private final List<StoredSubscription> candidates = new ArrayList<>();
  private final List<Result> candidateResults = new ArrayList<>();
  private final Set<String> filtersOfEarlierPackets = new HashSet<>();
  private boolean hasRefusal;
  private int newFilters;
  private int newReplays;
  private int next; // index in `candidates` of the next filter to authorize

  public SubscribeRequest(
      Session session,
      BrokerSettings settings,
      FilterCheck filterCheck,
      DurableSubscriptions durable,
      DeviceMemory devices) {
    this.settings = settings;
    this.filterCheck = filterCheck;
    this.durable = durable;
    this.devices = devices;
    this.session = session;
    this.client = session.client();
    this.policyVersion = session.status().policyVersion();
  }

  /// Whether the packet may be combined with the previous packets. An invalid packet may not,
  /// because the earlier packets must get their SUBACKs before the invalid packet ends the
  /// connection.
  public boolean canJoin(Packet.Subscribe following) {
    if (results.size() + following.subscriptions().size() > JOINED_FILTERS_MAX) {
      return false;
    }
    packets
        .getLast()
        .subscriptions()
        .forEach(requested -> filtersOfEarlierPackets.add(requested.filter()));
    try {
      for (Packet.Subscription requested : following.subscriptions()) {
        if (filtersOfEarlierPackets.contains(requested.filter())) {
          return false;
        }
        var unused = parse(requested);
      }
      return true;
    } catch (MalformedPacket reportedLater) {
      return false;
    }
  }

  /// @throws MalformedPacket if the standard requires closing the connection
  public void add(Packet.Subscribe subscribe) throws MalformedPacket {
    requireRoom(session, subscribe.subscriptions().size());
    packets.add(subscribe);
    int id = subscribe.properties().intValue(Property.SUBSCRIPTION_IDENTIFIER, 0);
    for (Packet.Subscription requested : subscribe.subscriptions()) {
      var result = new Result(requested);
      results.add(result);
      FilterCheck.Passed passed = check(result);
      if (passed == null) {
        continue;
      }
      SubscriptionFilter filter = passed.filter();
      boolean isNew = !session.subscriptions().has(filter);
      if (filter.kind() == SubscriptionFilter.Kind.REPLAY
          && isNew
          && session.subscriptions().replayCount() + ++newReplays > REPLAYS_MAX) {
        refuse(
            result,
            ReasonCode.QUOTA_EXCEEDED,
            "a session can have at most " + REPLAYS_MAX + " replays");
        continue;
      }
      if (isNew
          && session.subscriptions().count() + ++newFilters > settings.limits().subscriptions()) {
        refuse(
            result,
            ReasonCode.QUOTA_EXCEEDED,
            "the session already has %d subscriptions, which is the limit (limits.subscriptions)"
                .formatted(settings.limits().subscriptions()));
        continue;
      }
      if (!session.connection().maySubscribe()) {
        session.loop().counters().increment(Counter.RATE_LIMITED_SUBSCRIBES);
        refuse(result, ReasonCode.QUOTA_EXCEEDED, "the client subscribes too fast (limits.rates)");
        continue;
      }
      if (isNew && !session.subscriptions().reserve(filter)) {
        session.loop().counters().increment(Counter.STORE_REFUSED_SUBSCRIBES);
        refuse(result, ReasonCode.QUOTA_EXCEEDED, NO_MEMORY);
        continue;
      }
      candidateResults.add(result);
      boolean bridged = session.isBridge() && !filter.isShared();
      candidates.add(
          new StoredSubscription(
              filter,
              passed.qos(),
              requested.noLocal() || bridged,
              requested.retainAsPublished() || bridged,
              requested.retainHandling(),
              id));
    }
  }

  /// @throws MalformedPacket if there is no memory for a request with so many filters
  static void requireRoom(Session session, int filters) throws MalformedPacket {
    if (!session.subscriptions().memory().reserveRequest(filters)) {
      throw new MalformedPacket(
          ReasonCode.QUOTA_EXCEEDED,
          "There is no memory for %d filters in one packet; send fewer at a time"
              .formatted(filters));
    }
  }

  /// Parses a filter from a client.
  ///
  /// @throws MalformedPacket if the filter is invalid, which closes the connection [MQTT-4.7.3-1]
  ///   [v3:MQTT-4.8.0-1]
  static SubscriptionFilter parse(String text) throws MalformedPacket {
    try {
      return SubscriptionFilter.parse(text);
    } catch (MalformedPacket e) {
      throw new MalformedPacket(
          ReasonCode.MALFORMED_PACKET, "Not a valid topic filter: " + e.getMessage());
    }
  }

  private static SubscriptionFilter parse(Packet.Subscription requested) throws MalformedPacket {
    SubscriptionFilter filter = parse(requested.filter());
    if (filter.kind() == SubscriptionFilter.Kind.SHARED && requested.noLocal()) {
      throw new MalformedPacket( // [MQTT-3.8.3-4]
          ReasonCode.PROTOCOL_ERROR, "No Local cannot be used with a shared subscription");
    }
    return filter;
  }

  private FilterCheck.@Nullable Passed check(Result result) throws MalformedPacket {
    Packet.Subscription requested = result.requested;
    return switch (filterCheck.of(client, parse(requested), requested.qos(), requested.noLocal())) {
      case FilterCheck.Passed passed -> passed;
      case FilterCheck.Refused(ReasonCode reason, String detail) -> {
        refuse(result, reason, detail);
        yield null;
      }
    };
  }

  private void refuse(Result result, ReasonCode reason, String detail) {
    noteRefusal(result.requested.filter(), "subscription-refused", detail);
    result.reason = reason;
    result.reasonString = detail;
  }

  /// Authorizes and adds the subscriptions.
  ///
  /// @param done receives one SUBACK per packet, on the loop
  public void run(Consumer<List<Packet>> done) {
    Policy policy = session.status().policy();
    while (next < candidates.size()) {
      StoredSubscription subscription = candidates.get(next);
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
    if (candidates.isEmpty()) {
      done.accept(subacks());
      return;
    }
    session
        .subscriptions()
        .add(
            candidates,
            policyVersion,
            reasonCodes -> {
              for (int i = 0; i < reasonCodes.size(); i++) {
                candidateResults.get(i).reason = reasonCodes.get(i);
                endReplacedGroup(candidateResults.get(i), candidates.get(i).filter());
                if (reasonCodes.get(i) == ReasonCode.QUOTA_EXCEEDED) {
                  refuse(
                      candidateResults.get(i),
                      reasonCodes.get(i),
                      describeQuotaRefusal(candidates.get(i).filter()));
                }
              }
              if (policyVersion != session.status().policyVersion()) {
                // the policy changed during this SUBSCRIBE, and the recheck for that change did not
                // include the new filters
                session.requestRecheck(true);
              }
              done.accept(subacks());
            });
  }

  /// Ends an ordinary shared subscription that a named queue has replaced, because the session
  /// would otherwise get each message twice.
  private void endReplacedGroup(Result result, SubscriptionFilter granted) {
    if (granted.kind() == SubscriptionFilter.Kind.QUEUE
        && !result.reason.isError()
        && result.requested.filter().startsWith("$share/")) {
      var group =
          new SubscriptionFilter(SubscriptionFilter.Kind.SHARED, granted.group(), granted.filter());
      if (session.subscriptions().has(group)) {
        session.subscriptions().remove(List.of(group), unused -> {});
      }
    }
  }

  private String describeQuotaRefusal(SubscriptionFilter filter) {
    if (filter.kind() == SubscriptionFilter.Kind.EXCLUSIVE) {
      return "another client already has this exclusive subscription";
    }
    session.loop().counters().increment(Counter.STORE_REFUSED_SUBSCRIBES);
    if (filter.kind() == SubscriptionFilter.Kind.QUEUE && !durable.hasQueue(filter)) {
      return "this queue does not exist, and there is no room for another one (limits.queues)";
    }
    return NO_MEMORY;
  }

  /// Applies the authorization decision to the next filter.
  ///
  /// @return false if the policy could not decide, in which case the connection is closed without a
  ///   SUBACK
  private boolean decide(Policy.Verdict verdict) {
    if (verdict == Policy.Verdict.FAILED) {
      session.connection().closeUndecided(ConnectionControl.POLICY_FAILED);
      return false;
    }
    if (verdict == Policy.Verdict.ALLOW || isNarrowed(candidates.get(next).filter())) {
      next++;
      return true;
    }
    Result result = candidateResults.remove(next);
    noteRefusal(
        candidates.remove(next).filter().text(),
        "subscription-not-authorized",
        "the access rules must allow every topic that this filter matches");
    result.reason = ReasonCode.NOT_AUTHORIZED;
    result.reasonString = "this client is not allowed to subscribe to this filter";
    return true;
  }

  private boolean isNarrowed(SubscriptionFilter filter) {
    // With `authorization.wide-filters: narrow`, a filter that is too wide is granted, and each
    // message is checked instead. This applies only if the access rules are the only policy,
    // because other policies might not check each message.
    return settings.narrowsFilters()
        && session.status().rules() != null
        && !session.status().hasOtherPolicies()
        && Rules.narrows(session.status().policy(), client, filter);
  }

  /// Records the first refused filter of this request in the device list. Many clients ignore the
  /// error in their SUBACK, so operators might not notice the refusal otherwise.
  private void noteRefusal(String filter, String reason, String detail) {
    Loop loop = session.loop();
    if (!hasRefusal && devices.wantsRefusedMessage()) {
      devices.onRefusedMessage(client, loop.nowMillis(), filter, reason, detail);
    }
    hasRefusal = true;
  }

  private List<Packet> subacks() {
    session.subscriptions().memory().endRequest();
    List<Packet> subacks = new ArrayList<>(packets.size());
    int start = 0;
    for (Packet.Subscribe packet : packets) {
      int end = start + packet.subscriptions().size();
      subacks.add(suback(packet.packetId(), results.subList(start, end)));
      start = end;
    }
    return subacks;
  }

  private Packet suback(int packetId, List<Result> packetResults) {
    ProtocolVersion version = client.version();
    List<ReasonCode> reasons = new ArrayList<>(packetResults.size());
    String reasonString = null;
    for (Result result : packetResults) {
      // In MQTT 3.1, SUBACK has no error code. So the SUBACK reports the subscription as granted,
      // but nothing is delivered.
      boolean saysGranted = version == ProtocolVersion.MQTT_3_1 && result.reason.isError();
      reasons.add(saysGranted ? ReasonCode.granted(result.requested.qos()) : result.reason);
      reasonString = result.reasonString == null ? reasonString : result.reasonString;
    }
    Properties properties =
        version.isV5() && reasonString != null
            ? Properties.builder().add(Property.REASON_STRING, reasonString).build()
            : Properties.NONE;
    return new Packet.Suback(packetId, properties, reasons);
  }
}

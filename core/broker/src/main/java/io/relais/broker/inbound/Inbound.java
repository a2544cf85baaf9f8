package io.relais.broker.inbound;

import io.relais.broker.access.Client;
import io.relais.broker.access.Interception;
import io.relais.broker.access.Policy;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.PauseReason;
import io.relais.broker.client.SessionStatus;
import io.relais.broker.count.Counter;
import io.relais.broker.device.DeviceMemory;
import io.relais.broker.device.Traffic;
import io.relais.broker.inbound.PublishAcks.Owed;
import io.relais.broker.limit.MessageLimits;
import io.relais.broker.loop.HugePackets;
import io.relais.broker.loop.Loop;
import io.relais.broker.routing.ChosenMembers;
import io.relais.broker.routing.Delivery;
import io.relais.broker.routing.Distributor;
import io.relais.broker.routing.Route;
import io.relais.broker.routing.Router;
import io.relais.broker.settings.AckLevel;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.settings.LiveTopicOptions;
import io.relais.broker.settings.TopicOptions;
import io.relais.broker.tenant.MountedMessages;
import io.relais.broker.tenant.Tenancy;
import io.relais.broker.tenant.Tenant;
import io.relais.broker.trace.TracedPublish;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.MalformedPacket;
import io.relais.protocol.PublishView;
import io.relais.protocol.ReasonCode;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Handles the messages that a client publishes. [#accept] checks a message, [#authorize] applies
/// the access rules, [#intercept] runs plugin interceptors, and [#publish] sends the message to
/// subscribers and to the store. If the acknowledgement must wait for the store, [StoreSubmitter]
/// sends it.
///
/// The steps read the message from the loop's reusable [Delivery] object. A message that has to
/// wait, for example for a policy, is copied and later put back into that object.
///
/// Owner: the session's loop. Limits: see [PublishedTopics] and [PublishAcks].
public final class Inbound {

  private final SessionStatus session;
  private final ConnectionControl connection;
  private final BrokerSettings settings;
  private final Loop loop;
  private final Distributor distributor;
  private final DeviceMemory devices;
  private final @Nullable Interception interception;
  private final AtomicReference<Tenancy> tenancy;
  private final LiveTopicOptions topicOptions;
  private final String clientId;
  private final boolean v5;
  private final boolean persistent;
  private final PublishPaths paths;
  private final PublishedTopics topics;
  private final PublishAcks acks;

  // the acknowledgement level that the current PUBLISH requested
  private @Nullable AckLevel requestedLevel;
  // The last topic on which publishing was authorized, together with its subscribers. The next two
  // fields hold the authorized QoS and retain flag.
  private @Nullable Route allowed;
  private int allowedQos;
  private boolean allowedRetain;
  // whether a MessageCopier may store its copy of the message being published as a retained message
  private boolean mayRetain;

  private @Nullable PublishObserver observer;
  private @Nullable StoreSubmitter submitter;
  private @Nullable WriteWait writeWait;
  private @Nullable UpgradedMessages upgraded;

  public Inbound(
      SessionStatus session,
      ConnectionControl connection,
      BrokerSettings settings,
      PublishedTopics topics,
      PublishPaths paths,
      Distributor distributor,
      DeviceMemory devices,
      @Nullable Interception interception,
      AtomicReference<Tenancy> tenancy,
      LiveTopicOptions topicOptions) {
    this.topicOptions = topicOptions;
    this.tenancy = tenancy;
    this.interception = interception;
    this.session = session;
    this.connection = connection;
    this.settings = settings;
    this.loop = session.loop();
    this.distributor = distributor;
    this.devices = devices;
    this.clientId = session.clientId();
    this.v5 = session.client().version().isV5();
    this.persistent = session.isPersistent();
    this.paths = paths;
    this.topics = topics;
    this.acks = new PublishAcks(session, connection, settings.limits().receiveMaximum());
  }

  public void open(Outcome.Claimed claimed) {
    acks.open(claimed);
    paths.open();
  }

  /// Called when the connection has ended.
  ///
  /// @param onDone runs once none of the publisher's messages can still need the store
  public void end(Runnable onDone) {
    topics.end();
    if (upgraded == null) {
      paths.end(onDone);
    } else {
      upgraded.afterPending(() -> paths.end(onDone));
    }
  }

  /// Called when the access rules may have changed.
  public void onPolicy() {
    assert loop.inEventLoop();
    allowed = null;
  }

  /// Called when the topic rewrite rules have changed, or the client's user name may have changed.
  /// The rules can insert that name into topics.
  public void onRewrites() {
    assert loop.inEventLoop();
    topics.onRewrites();
  }

  /// Returns the client's traffic statistics, or null if the client has not published yet. May be
  /// called from any thread.
  public @Nullable Traffic traffic() {
    PublishObserver existing = observer;
    return existing == null ? null : existing.traffic();
  }

  private PublishObserver observer() {
    if (observer == null) {
      observer = new PublishObserver(session, connection, distributor.tracing(), devices);
    }
    return observer;
  }

  /// Whether the client is waiting for acknowledgements.
  public boolean owesAcks() {
    return !acks.isEmpty();
  }

  /// Called when the cluster has had no majority for several seconds.
  public void onSilentStore() {
    assert loop.inEventLoop();
    paths.onSilentStore();
    if (upgraded != null) {
      upgraded.onSilentStore();
    }
  }

  public void onPubrel(int packetId) {
    assert loop.inEventLoop();
    acks.onPubrel(packetId);
  }

  // ---- checks

  /// Handles a PUBLISH. The decoder has checked everything but the topic.
  public void accept(PublishView view) throws MalformedPacket {
    assert loop.inEventLoop();
    int payloadBytes = view.end() - view.payloadStart();
    observer().onReceived(payloadBytes);
    if (payloadBytes > connection.payloadBytesMax()) {
      throw refuseTooLarge(view, payloadBytes, payloadTooLarge(payloadBytes));
    }
    Route route = topics.route(view);
    if (payloadBytes > HugePackets.BYTES_MIN && !admitHuge(view, route, payloadBytes)) {
      return;
    }
    if (!route.isPortable() || !view.hasPortableProperties()) {
      onControlCharacters(route);
    }
    int qos = view.qos();
    int packetId = view.packetId();
    requestedLevel = qos == 0 ? null : AckLevel.asked(view);
    if (qos == 2 && acks.isOpen(packetId)) {
      if (view.dup() || !connection.isOfBridge()) {
        acks.repeat(packetId, requestedLevel);
        return;
      }
      // A bridge reused the packet ID without the DUP flag. The remote broker has lost its session,
      // so this is a new message.
      acks.forget(packetId);
    }
    checkQos(qos);
    String notRewritten = topics.refusal();
    if (notRewritten != null) {
      observer().onRefused(route.topic(), ReasonCode.TOPIC_NAME_INVALID, notRewritten);
      refuse(qos, packetId, ReasonCode.TOPIC_NAME_INVALID, notRewritten);
      return;
    }
    Delivery delivery = distributor.delivery();
    delivery.begin(view, !topics.isRewritten(), route, clientId, expiry(view), loop.nowMillis());
    Tenant tenant = session.tenant();
    if (tenant != null) {
      onFromTenant(tenant, view, delivery);
    }
    applyVerdict(authorize(delivery, route, packetId), delivery, route, packetId);
    delivery.end();
  }

  /// Checks again whether there is enough memory for a very large packet. The store may write
  /// several copies of the payload, depending on the topic, and the first check ran before the
  /// topic was known.
  private boolean admitHuge(PublishView view, Route route, int payloadBytes) {
    int copies = distributor.router().storedCopies(route, view.retain());
    return copies <= 1 || connection.admitHugePacket(payloadBytes, view.array().length, copies);
  }

  private void onFromTenant(Tenant tenant, PublishView view, Delivery delivery) {
    tenant.add(Tenant.Count.RECEIVED, 1);
    tenant.add(Tenant.Count.RECEIVED_BYTES, delivery.payloadBytes());
    if (view.forwardableLength() > 0) {
      delivery.begin(
          MountedMessages.withMountedResponse(delivery.message(), tenant.settings().mount()),
          loop.nowMillis());
    }
  }

  private void onControlCharacters(Route route) throws MalformedPacket {
    if (settings.mqtt().refusesControlCharacters()) {
      ReasonCode reason =
          route.isPortable() ? ReasonCode.MALFORMED_PACKET : ReasonCode.TOPIC_NAME_INVALID;
      observer().onRefused(route.topic(), reason, BrokerSettings.CONTROL_CHARACTERS);
      throw new MalformedPacket(reason, BrokerSettings.CONTROL_CHARACTERS);
    }
    loop.onControlCharacters(clientId, route.topic());
  }

  private void checkQos(int qos) throws MalformedPacket {
    if (qos > settings.mqtt().maxQos()) { // [MQTT-3.2.2-11]
      throw new MalformedPacket(
          ReasonCode.QOS_NOT_SUPPORTED,
          "QoS " + qos + " is above the maximum " + settings.mqtt().maxQos());
    }
    if (v5 && qos > 0 && acks.isFullOfUnreleased()) { // [MQTT-3.3.4-7]
      throw new MalformedPacket(
          ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
          "The client has not released %d QoS 2 messages (limits.receive-maximum)"
              .formatted(settings.limits().receiveMaximum()));
    }
  }

  /// Returns the time at which the message expires, or 0 if it never expires.
  private long expiry(PublishView view) {
    long seconds = view.messageExpirySeconds();
    // Round an expiry interval of 0 up to 1 ms. Such a message is not stored, but connected
    // subscribers must still get it.
    return seconds < 0 ? 0 : loop.nowMillis() + Math.max(1, seconds * 1000);
  }

  // ---- messages that are too large

  /// Refuses a PUBLISH that exceeds the maximum packet size, without receiving its payload.
  ///
  /// @param start the fields before the payload
  /// @param detail the explanation, or null if the payload alone exceeds its limit
  /// @return the error that ends the connection
  public MalformedPacket refuseUnread(
      PublishView start, int payloadBytes, @Nullable String detail) {
    assert loop.inEventLoop();
    observer().onReceived(0);
    return refuseTooLarge(
        start, payloadBytes, detail == null ? payloadTooLarge(payloadBytes) : detail);
  }

  /// Refuses an oversized PUBLISH when not even its topic could be read.
  ///
  /// @param header the first byte of the packet
  public MalformedPacket refuseUnread(byte header, int packetBytes, String detail) {
    assert loop.inEventLoop();
    observer().onReceived(0);
    var publish =
        new TracedPublish(clientId, "", header >> 1 & 3, (header & 1) != 0, 0, packetBytes);
    return refuseTooLarge(publish, null, detail);
  }

  private String payloadTooLarge(int payloadBytes) {
    return MessageLimits.payloadTooLarge(
        payloadBytes, connection.payloadBytesMax(), connection.payloadSetting());
  }

  private MalformedPacket refuseTooLarge(PublishView view, int payloadBytes, String detail) {
    Route route;
    try {
      route = topics.route(view);
    } catch (MalformedPacket invalidTopic) {
      route = null; // the client is told only the first error, which is the size
    }
    String topic = route == null ? "" : route.topic();
    var publish =
        new TracedPublish(
            clientId, topic, view.qos(), view.retain(), view.packetId(), payloadBytes);
    return refuseTooLarge(publish, route, detail);
  }

  private MalformedPacket refuseTooLarge(
      TracedPublish publish, @Nullable Route route, String detail) {
    loop.counters().increment(Counter.PUBLISH_REFUSED);
    observer().onTooLarge(publish, route, detail);
    return new MalformedPacket(ReasonCode.PACKET_TOO_LARGE, detail);
  }

  // ---- access rules

  /// Checks whether the client may publish the message. The last allowed combination of topic, QoS
  /// and retain flag is cached.
  ///
  /// @return the authorization policy's decision, or `LATER` if the policy will pass its decision
  ///   to [#onVerdict]
  private Policy.Verdict authorize(Delivery delivery, Route route, int packetId) {
    Policy policy = session.policy();
    int qos = delivery.qos();
    boolean retain = delivery.retain();
    if (policy.isOpen() || route == allowed && qos == allowedQos && retain == allowedRetain) {
      return Policy.Verdict.ALLOW;
    }
    return checkPolicy(policy, delivery, route, packetId);
  }

  private Policy.Verdict checkPolicy(Policy policy, Delivery delivery, Route route, int packetId) {
    Message[] copy = {null};
    int version = session.policyVersion();
    Policy.Verdict verdict =
        policy.mayPublish(
            session.client(),
            route.topic(),
            delivery.qos(),
            delivery.retain(),
            later ->
                loop.eventLoop()
                    .execute(() -> onVerdict(later, version, copy[0], route, packetId)));
    if (verdict == Policy.Verdict.ALLOW) {
      rememberAllowed(delivery, route);
    }
    if (verdict == Policy.Verdict.LATER) {
      // Copy the message: its bytes are valid only in this event loop iteration, and the
      // authorization policy decides later.
      copy[0] = delivery.message();
    }
    return verdict;
  }

  private void rememberAllowed(Delivery delivery, Route route) {
    if (session.policy().isStable()
        && route.topicBytes().length <= PublishedTopics.LAST_TOPIC_BYTES_MAX) {
      allowed = route;
      allowedQos = delivery.qos();
      allowedRetain = delivery.retain();
    }
  }

  /// Resumes a message that was waiting for the policy's decision.
  ///
  /// @param version the session's policy version when the check began. If the version has changed
  ///   since, the message is checked again
  private void onVerdict(
      Policy.Verdict verdict,
      int version,
      @Nullable Message pendingMessage,
      Route route,
      int packetId) {
    assert loop.inEventLoop();
    if (!session.isOpen() || pendingMessage == null) {
      return;
    }
    Delivery delivery = distributor.delivery();
    delivery.begin(pendingMessage, loop.nowMillis());
    boolean isCurrent = version == session.policyVersion(); // false if the rules have changed
    Policy.Verdict currentVerdict = isCurrent ? verdict : authorize(delivery, route, packetId);
    if (isCurrent && verdict == Policy.Verdict.ALLOW) {
      rememberAllowed(delivery, route);
    }
    // Refresh the topic's cached subscribers, because clients may have subscribed while the message
    // was waiting.
    Route current =
        distributor.router().isValid(route) ? route : distributor.router().renewed(route);
    boolean waits = applyVerdict(currentVerdict, delivery, current, packetId);
    delivery.end();
    if (!waits) {
      connection.resume(PauseReason.POLICY);
    }
  }

  /// @return whether the message waits for a policy or an interceptor
  private boolean applyVerdict(
      Policy.Verdict verdict, Delivery delivery, Route route, int packetId) {
    switch (verdict) {
      case ALLOW -> {
        if (interception != null && route.refusal() == null && interception.wants(route.topic())) {
          intercept(interception, delivery.message(), packetId);
          return true;
        }
        return publishOrCheckRetain(delivery, route, packetId);
      }
      case FAILED -> onUndecided(route.topic(), delivery.qos(), ConnectionControl.POLICY_FAILED);
      case DENY -> {
        observer().onDenied(delivery, route, packetId);
        String detail = "not authorized to publish to this topic";
        refuse(delivery.qos(), packetId, ReasonCode.NOT_AUTHORIZED, detail);
      }
      case LATER -> connection.pause(PauseReason.POLICY);
    }
    return verdict == Policy.Verdict.LATER;
  }

  private void intercept(Interception interceptors, Message message, int packetId) {
    connection.pause(PauseReason.POLICY);
    interceptors.intercept(
        session.client(),
        message,
        connection.payloadBytesMax(),
        result -> loop.eventLoop().execute(() -> onIntercepted(result, message, packetId)));
  }

  private void onIntercepted(Interception.Result result, Message original, int packetId) {
    assert loop.inEventLoop();
    if (!session.isOpen()) {
      loop.dropped(DropReason.SESSION_ENDED, null, original, original.qos());
      return;
    }
    switch (result) {
      case Interception.Passed(Message message) -> {
        Delivery delivery = distributor.delivery();
        delivery.begin(message, loop.nowMillis());
        Route route = distributor.routes().of(message.topic(), message.topicBytes());
        boolean waits = publishOrCheckRetain(delivery, route, packetId);
        delivery.end();
        if (waits) {
          return;
        }
      }
      case Interception.Failed(String detail) ->
          onUndecided(original.topic(), original.qos(), detail);
      case Interception.Refused(ReasonCode reason, String detail) -> {
        observer().onRefused(original.topic(), reason, detail);
        refuse(original.qos(), packetId, reason, detail);
      }
    }
    connection.resume(PauseReason.POLICY);
  }

  /// Publishes the message. If a `MessageCopier` stores a copy of it, such as a Sparkplug birth
  /// certificate, this first checks whether the client may publish retained messages on this topic,
  /// because only then may the copy be retained.
  ///
  /// @return whether the message waits for the authorization policy's decision
  private boolean publishOrCheckRetain(Delivery delivery, Route route, int packetId) {
    mayRetain = true;
    if (route.copier() == null || delivery.retain() || session.policy().isOpen()) {
      TopicOptions options = topicOptions.of(route.topic());
      if (options != null) {
        delivery.begin(withOptions(options, delivery.message()), loop.nowMillis());
      }
      publish(delivery, route, packetId);
      return false;
    }
    Message message = delivery.message();
    Consumer<Policy.Verdict> later =
        verdict ->
            loop.eventLoop().execute(() -> onRetainVerdict(verdict, message, route, packetId));
    connection.pause(PauseReason.POLICY);
    Policy.Verdict verdict =
        session.policy().mayPublish(session.client(), route.topic(), message.qos(), true, later);
    if (verdict != Policy.Verdict.LATER) {
      later.accept(verdict);
    }
    return true;
  }

  private void onRetainVerdict(Policy.Verdict verdict, Message message, Route route, int packetId) {
    if (verdict == Policy.Verdict.FAILED && message.qos() > 0) {
      onUndecided(message.topic(), message.qos(), ConnectionControl.POLICY_FAILED);
      return;
    }
    mayRetain = verdict == Policy.Verdict.ALLOW;
    TopicOptions options = topicOptions.of(route.topic());
    publishAfterWait(options == null ? message : withOptions(options, message), route, packetId);
    connection.resume(PauseReason.POLICY);
  }

  /// Applies the options of its topic to an authorized message. A message whose QoS is raised still
  /// has no packet ID, and so gets no acknowledgement.
  private Message withOptions(TopicOptions options, Message published) {
    Client client = session.client();
    boolean isTrusted =
        published.properties().length > 0
            && (connection.isOfBridge() || options.trusts(client.username(), client.groups()));
    Message message = topicOptions.apply(options, published, loop.nowMillis(), isTrusted);
    if (!options.upgradeQos() || message.qos() > 0) {
      return message;
    }
    boolean isSilent = paths.isStoreSilent();
    if (isSilent) {
      paths.onSilentStore();
    }
    // A retained message waits for the majority at any QoS, and only a raised one is sent
    // meanwhile.
    if (isSilent && !message.retain() || !loop.lane().canOffer()) {
      loop.counters().increment(Counter.PUBLISH_NOT_UPGRADED);
      return message;
    }
    return message.withQos(1);
  }

  /// Handles the failure of a policy or interceptor. At QoS 1 and 2, this closes the connection, so
  /// that the client reconnects and resends the message. At QoS 0, the connection stays open,
  /// because the client would not resend the message anyway.
  private void onUndecided(String topic, int qos, String detail) {
    loop.counters().increment(Counter.PUBLISH_REFUSED);
    observer().onRefused(topic, ReasonCode.SERVER_UNAVAILABLE, detail);
    if (qos > 0) {
      acks.closeUndecided(detail);
    }
  }

  private void refuse(int qos, int packetId, ReasonCode reason, String detail) {
    loop.counters().increment(Counter.PUBLISH_REFUSED);
    acks.refuse(qos, packetId, reason, detail);
  }

  // ---- sending

  private void publish(Delivery delivery, Route route, int packetId) {
    if (delivery.retain()) {
      loop.onRetained();
      Router router = distributor.router();
      publishOn(router.isValid(route) ? route : router.renewed(route), delivery, packetId);
    } else {
      publishOn(route, delivery, packetId);
    }
  }

  private void publishOn(Route route, Delivery delivery, int packetId) {
    boolean isComplete = paths.isComplete(delivery.qos(), route);
    if (paths.wouldOvertake(delivery, route, isComplete)) {
      Message waiting = delivery.message();
      paths.afterForwarding(waiting.qos(), () -> publishAfterWait(waiting, route, packetId));
      return;
    }
    if (paths.wouldOvertakeWrites(delivery, route) && writeWait().isAllowed()) {
      Message waiting = delivery.message();
      writeWait().begin(() -> publishAfterWait(waiting, route, packetId));
      return;
    }
    observer().onAllowed(delivery, route, packetId, mayRetain);
    if (route.refusal() != null) {
      int qos = publishedQos(delivery, packetId);
      refuse(qos, packetId, route.refusal().reason(), route.refusal().detail());
      return;
    }

    if (route.delayed() != null) {
      delay(delivery, route, route.delayed(), packetId);
    } else {
      send(delivery, route, isComplete, packetId);
    }
  }

  private WriteWait writeWait() {
    if (writeWait == null) {
      writeWait = new WriteWait(loop, connection, paths);
    }
    return writeWait;
  }

  private void publishAfterWait(Message pendingMessage, Route route, int packetId) {
    assert loop.inEventLoop();
    if (!session.isOpen()) {
      loop.dropped(DropReason.SESSION_ENDED, null, pendingMessage, pendingMessage.qos());
      return;
    }
    Delivery delivery = distributor.delivery();
    delivery.begin(pendingMessage, loop.nowMillis());
    publish(delivery, distributor.router().renewed(route), packetId);
    delivery.end();
  }

  /// Sends the message to connected subscribers. If it must be stored, also sends it to the store.
  private void send(Delivery delivery, Route route, boolean isComplete, int packetId) {
    int qos = delivery.qos();
    ChosenMembers members = distributor.choose(route);
    boolean survives = delivery.retain() || route.isDurable(qos);
    // at QoS 2, the store must remember a persistent publisher's packet ID to detect duplicates
    boolean mustStore = survives || qos == 2 && persistent;
    boolean waits = paths.needsAnswer(qos, route, mustStore, isComplete);
    if (route.isEmpty()) {
      loop.counters().increment(Counter.PUBLISH_UNMATCHED);
    }
    if (qos == 2) {
      acks.begin(packetId);
    }

    if (waits && qos > publishedQos(delivery, packetId)) {
      Message message = delivery.message();
      Runnable fallback = () -> sendNotUpgraded(message, route);
      submitter().storeUpgraded(delivery, route, members, survives, upgraded(), fallback);
      return;
    }
    if (waits) {
      Owed owed = owe(delivery, route, packetId, survives);
      submitter().store(delivery, route, members, isComplete && route.isEmpty(), owed);
      return;
    }
    if (route.recorded()) {
      loop.record(delivery.message());
    }
    distributor.distribute(route, members, false);
    if (packetId != 0) {
      acks.acknowledge(
          qos, packetId, acks.successReason(route.isEmpty()), requestedLevel, delivery.trace());
    }
  }

  private static int publishedQos(Delivery delivery, int packetId) {
    return packetId == 0 ? 0 : delivery.qos();
  }

  private UpgradedMessages upgraded() {
    if (upgraded == null) {
      upgraded = new UpgradedMessages(connection);
    }
    return upgraded;
  }

  private void sendNotUpgraded(Message message, Route route) {
    loop.counters().increment(Counter.PUBLISH_NOT_UPGRADED);
    Delivery delivery = distributor.delivery();
    delivery.begin(message.withQos(0), loop.nowMillis());
    send(delivery, distributor.router().renewed(route), true, 0);
    delivery.end();
  }

  private void delay(Delivery delivery, Route route, DelayedTopic delayed, int packetId) {
    if (delivery.qos() == 2) {
      acks.begin(packetId);
    }
    // The store can refuse the message, so the acknowledgement waits at every level.
    int qos = publishedQos(delivery, packetId);
    Owed owed = acks.owe(qos, packetId, AckLevel.PERSISTED, requestedLevel, true, delivery.trace());
    submitter().delay(delivery, route, delayed, owed);
  }

  private Owed owe(Delivery delivery, Route route, int packetId, boolean survives) {
    AckLevel configured = route.ackLevel() == null ? connection.ackLevel() : route.ackLevel();
    AckLevel required = requestedLevel == null ? configured : configured.or(requestedLevel);
    return acks.owe(delivery.qos(), packetId, required, requestedLevel, survives, delivery.trace());
  }

  private StoreSubmitter submitter() {
    if (submitter == null) {
      submitter = new StoreSubmitter(session, distributor, paths, acks, observer(), tenancy::get);
    }
    return submitter;
  }
}

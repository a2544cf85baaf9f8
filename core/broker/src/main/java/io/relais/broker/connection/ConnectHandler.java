package io.relais.broker.connection;

import io.relais.broker.access.Client;
import io.relais.broker.access.Grant;
import io.relais.broker.access.Interception;
import io.relais.broker.access.Policy;
import io.relais.broker.client.ConnectionControl;
import io.relais.broker.client.ConnectionTrace;
import io.relais.broker.client.PauseReason;
import io.relais.broker.count.Counter;
import io.relais.broker.events.ConnectionReports;
import io.relais.broker.forwarding.RemoteNodes;
import io.relais.broker.limit.MessageLimits;
import io.relais.broker.listener.Cause;
import io.relais.broker.listener.Peer;
import io.relais.broker.loop.Loop;
import io.relais.broker.loop.Outbox;
import io.relais.broker.rewrite.Rewrites;
import io.relais.broker.session.LiveRules;
import io.relais.broker.session.Session;
import io.relais.broker.settings.BrokerSettings;
import io.relais.broker.tenant.MountedMessages;
import io.relais.broker.tenant.Tenant;
import io.relais.cluster.Store;
import io.relais.protocol.DelayedTopic;
import io.relais.protocol.Mount;
import io.relais.protocol.Packet;
import io.relais.protocol.PacketDecoder;
import io.relais.protocol.PacketEncoder;
import io.relais.protocol.Properties;
import io.relais.protocol.Property;
import io.relais.protocol.ReasonCode;
import io.relais.protocol.Topics;
import io.relais.storage.Command;
import io.relais.storage.DropReason;
import io.relais.storage.Message;
import io.relais.storage.Outcome;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Handles CONNECT, up to CONNACK. Read this class from top to bottom: it checks limits, then
/// whether the client may connect ([Admission]), then its will, then makes the connection the owner
/// of the client's session ([SessionClaim]), and finally sends CONNACK. Each step starts the next
/// one. Some steps are asynchronous.
///
/// Owner: the connection's loop, until CONNACK or the end of the connection.
final class ConnectHandler {

  private static final Logger LOG = LoggerFactory.getLogger(ConnectHandler.class);

  /// The upper limit for the Maximum Packet Size in CONNACK. Some clients, such as Paho Python,
  /// fail on a larger value.
  private static final long ANNOUNCED_BYTES_MAX = 268_435_455;

  /// The heap of an idle connection with its session, without its names.
  private static final int CONNECTION_BYTES = 4_000;

  private static final SecureRandom RANDOM = new SecureRandom();

  private final BrokerSettings settings;
  private final LiveRules rules;
  private final Store store;
  private final RemoteNodes remote;
  private final ConnectionReports reports;
  private final LoopConnections connections;
  private final Loop loop;
  private final Connection connection;
  private final Peer peer;
  private final Lifecycle life;
  private final Admission admission;
  private final PacketReader reader;
  private final ConnectionTrace trace;
  private Packet.Connect connect;
  private boolean hasCaughtUp; // before it refuses a client ID that another user has
  private @Nullable String notice; // the Reason String of a successful CONNACK

  ConnectHandler(
      Loop loop,
      Connection connection,
      Packet.Connect connect,
      BrokerSettings settings,
      LiveRules rules,
      Store store,
      RemoteNodes remote,
      ConnectionReports reports,
      LoopConnections connections) {
    this.settings = settings;
    this.rules = rules;
    this.store = store;
    this.remote = remote;
    this.reports = reports;
    this.connections = connections;
    this.loop = loop;
    this.connection = connection;
    this.peer = connection.peer();
    this.life = connection.life();
    this.admission = connection.admission();
    this.reader = connection.reader();
    this.trace = connection.trace();
    this.connect = connect;
  }

  /// The unverified identity that the client claims in CONNECT.
  static Client client(Packet.Connect connect, String clientId, Peer peer) {
    return new Client(
        clientId,
        null,
        connect.version(),
        peer.address(),
        peer.certificate(),
        peer.listener().name(),
        peer.mayBeAnonymous(),
        Grant.NONE,
        peer.forwarded(),
        null,
        null,
        // Arduino's library sends `file://`, which no website can send.
        peer.foreignOrigin() != null && !peer.foreignOrigin().equals("file://"));
  }

  /// The unverified identity from this CONNECT. The client ID may be empty.
  Client unverifiedClient() {
    return client(connect, connect.clientId(), peer);
  }

  /// The length of the client ID and the user name in CONNECT.
  int namesLength() {
    return connect.clientId().length() + heapBytesOf(connect.username());
  }

  // ---- limits

  void begin() {
    if (!reader.holdBesides(peer.listener().strangerBytes() + heapBytes())) {
      return;
    }
    Packet.Will will = connect.will();
    String problem = problemWithId(connect.clientId());
    MessageLimits.Violation violation = will == null ? null : check(will);
    if (connection.isOfBridge()) {
      admission.admit(reports.attached(unverifiedClient(), connect), connect, peer);
    } else if (settings.mqtt().redirectTo() != null) {
      redirect(settings.mqtt().redirectTo(), settings.mqtt().redirectForGood());
    } else if (store.isDraining()) {
      life.sendAway();
    } else if (connections.countOfNode() > settings.limits().connections()) {
      life.refuse(
          ReasonCode.QUOTA_EXCEEDED,
          "The limit of " + settings.limits().connections() + " connections is reached");
    } else if (problem != null) {
      life.refuse(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, problem); // [MQTT-3.1.3-8]
    } else if (violation != null) {
      life.refuse(violation.reason(), "the will is refused: " + violation.detail());
    } else if (will != null && will.qos() > settings.mqtt().maxQos()) { // [MQTT-3.2.2-12]
      life.refuse(
          ReasonCode.QOS_NOT_SUPPORTED,
          "the will's QoS is above the maximum " + settings.mqtt().maxQos());
    } else {
      Client unverified = client(connect, isUnnamed() ? assignedId() : connect.clientId(), peer);
      trace.onRenamed(unverified);
      admission.admit(reports.attached(unverified, connect), connect, peer);
    }
  }

  private @Nullable String problemWithId(String id) {
    if (id.startsWith(ConnectionControl.BRIDGE_PREFIX)) {
      return "client IDs that begin with "
          + ConnectionControl.BRIDGE_PREFIX
          + " belong to the bridges of this broker";
    }
    return id.getBytes(StandardCharsets.UTF_8).length > settings.limits().clientIdBytes()
        ? "the client ID is longer than %d bytes (limits.client-id-bytes)"
            .formatted(settings.limits().clientIdBytes())
        : null;
  }

  /// Estimates the heap memory that the CONNECT needs: a string can need two bytes for each byte in
  /// the packet, and each property is an object.
  private int heapBytes() {
    Packet.Will will = connect.will();
    int properties =
        connect.properties().entries().size()
            + (will == null ? 0 : will.properties().entries().size());
    return 2 * PacketEncoder.size(connect, connect.version()) + 100 * properties;
  }

  private void redirect(String reference, boolean isPermanent) {
    life.refuse(
        isPermanent ? ReasonCode.SERVER_MOVED : ReasonCode.USE_ANOTHER_SERVER,
        "served elsewhere",
        Properties.builder().add(Property.SERVER_REFERENCE, reference));
  }

  private static boolean isPortable(Packet.Will will) {
    return Topics.isPortable(will.topic()) && Topics.isPortable(will.properties());
  }

  private MessageLimits.@Nullable Violation check(Packet.Will will) {
    return settings
        .messageLimits()
        .withPayload(connection.payloadBytesMax(), connection.payloadSetting())
        .check(SessionClaim.stored(will, connect.clientId()).message());
  }

  /// Whether the broker must choose the client ID, because CONNECT has an empty one. The decoder
  /// has checked that the client's MQTT version allows an empty ID. [MQTT-3.1.3-6]
  private boolean isUnnamed() {
    return connect.clientId().isEmpty();
  }

  /// Generates a client ID that contains 128 random bits, encoded in 22 characters. [MQTT-3.2.2-16]
  private static String assignedId() {
    byte[] bits = new byte[16];
    RANDOM.nextBytes(bits);
    return "relais-"
        + Base64.getUrlEncoder().withoutPadding().encodeToString(bits).replace('-', '.');
  }

  // ---- the will

  void onAdmitted() {
    Client client = client();
    // Check the client ID again if this listener replaces it with the user name.
    String problem =
        rules.tenancy().settings().withUsernameAsId().contains(client.listener())
            ? problemWithId(client.ownId())
            : null;
    if (problem != null) {
      life.refuse(ReasonCode.CLIENT_IDENTIFIER_NOT_VALID, problem);
      return;
    }
    Packet.Will requestedWill = connect.will();
    if (requestedWill == null) {
      takeSession(null);
      return;
    }
    Packet.Will will = rewritten(requestedWill, client);
    if (will == null || !isForClients(will.topic())) {
      onWillVerdict(Policy.Verdict.DENY);
      return;
    }
    MessageLimits.Violation violation = will.equals(requestedWill) ? null : check(will);
    if (violation != null) {
      life.refuse(violation.reason(), "the will is refused: " + violation.detail());
      return;
    }
    if (!isPortable(will)) {
      loop.onControlCharacters(client.clientId(), will.topic());
    }
    connect = withWill(will);
    Policy.Verdict verdict =
        rules
            .policy()
            .mayPublish(
                client,
                will.topic(),
                will.qos(),
                will.retain(),
                later -> life.whileOpening(opening -> opening.onWillVerdict(later)));
    if (verdict != Policy.Verdict.LATER) {
      onWillVerdict(verdict);
    }
  }

  private Client client() {
    Client known = admission.client();
    if (known == null) {
      throw new IllegalStateException("Nobody asked to connect");
    }
    return known;
  }

  /// Returns the will after topic rewriting, or null if a rewrite rule matches the topic but cannot
  /// rewrite it.
  private Packet.@Nullable Will rewritten(Packet.Will will, Client publisher) {
    Mount mount = publisher.mount();
    return switch (rules.rewrites().now().ofTopic(will.topic(), publisher)) {
      case Rewrites.Outcome.Same() -> will;
      case Rewrites.Outcome.Other(String topic, int unused) ->
          new Packet.Will(
              topic,
              will.payload(),
              will.qos(),
              will.retain(),
              mount != null
                  ? MountedMessages.withResponse(will.properties(), mount::mounted)
                  : will.properties());
      case Rewrites.Outcome.Refused unused -> null;
    };
  }

  /// Whether clients may publish to this topic.
  private static boolean isForClients(String topic) {
    boolean isMalformed =
        topic.startsWith(DelayedTopic.PREFIX) && DelayedTopic.parse(topic) == null;
    return !isMalformed && !Topics.isReserved(topic);
  }

  private Packet.Connect withWill(Packet.@Nullable Will will) {
    return new Packet.Connect(
        connect.version(),
        connect.bridge(),
        connect.cleanStart(),
        connect.keepAliveSeconds(),
        connect.properties(),
        connect.clientId(),
        will,
        connect.username(),
        connect.password());
  }

  /// Continues once the policy has decided whether the client may publish its will. If the will is
  /// denied, the client connects without a will.
  private void onWillVerdict(Policy.Verdict verdict) {
    Packet.Will will = connect.will();
    Interception interception = rules.interception().get();
    if (verdict == Policy.Verdict.FAILED) {
      life.closeUndecided(ConnectionControl.POLICY_FAILED);
    } else if (verdict != Policy.Verdict.ALLOW) {
      leaveWillOut("it may not publish to that topic");
    } else if (will != null && interception != null && interception.wants(will.topic())) {
      Message message = SessionClaim.stored(will, client().clientId()).message();
      interception.intercept(
          client(),
          message,
          connection.payloadBytesMax(),
          result -> life.whileOpening(opening -> opening.onWillIntercepted(result, will)));
    } else {
      takeSession(will);
    }
  }

  private void onWillIntercepted(Interception.Result result, Packet.Will originalWill) {
    switch (result) {
      case Interception.Failed failed -> life.closeUndecided(failed.why());
      case Interception.Refused refused -> leaveWillOut(refused.why());
      case Interception.Passed(Message message) -> {
        List<Properties.Entry> all =
            new ArrayList<>(PacketDecoder.trustedProperties(message.properties()).entries());
        originalWill.properties().entries().stream()
            .filter(SessionClaim::isTimeInterval)
            .forEach(all::add);
        takeSession(
            new Packet.Will(
                message.topic(),
                message.payload(),
                message.qos(),
                message.retain(),
                Properties.of(all)));
      }
    }
  }

  private void leaveWillOut(String reason) {
    LOG.debug("The will of {} is ignored: {}", connection, reason);
    trace.note("its will is ignored: " + reason);
    loop.counters().increment(Counter.PUBLISH_REFUSED);
    connect = withWill(null);
    takeSession(null);
  }

  // ---- the session

  /// Creates the session and makes this connection its owner.
  ///
  /// @param will the will to store, as changed by interceptors, or null if there is none. When the
  ///   session later checks again whether the will is authorized, it uses the will from before
  ///   these changes
  private void takeSession(Packet.@Nullable Will will) {
    if (store.silentMillis() >= Connection.CONNECT_STORE_MILLIS) {
      life.refuseForMaintenance(ReasonCode.SERVER_UNAVAILABLE, Connection.NO_MAJORITY);
      return;
    }
    long expiry = expirySeconds();
    boolean persistent = !connect.cleanStart() || expiry != 0;
    var claimant = Claimant.of(client(), connect, peer.certifiedName() != null, persistent, rules);
    Cause refusal = connection.claim().refusal(claimant);
    if (refusal != null && hasCaughtUp) {
      onClientIdRefused(refusal);
      return;
    }
    if (refusal != null) {
      hasCaughtUp = true;
      connection
          .claim()
          .afterCatchingUp(
              client().clientId(),
              () -> life.continueConnect(opening -> opening.takeSession(will)));
      return;
    }
    if (admission.refuseIfTenantIsFull(client().clientId(), persistent)) {
      return;
    }
    if (will != null && admission.tenant() != null && !chargeTenant(will)) {
      return;
    }
    Session session = connection.newSession(connect, client(), persistent, expiry);
    boolean keepsWill = connect.will() != null; // false if the tenant had no room for it
    life.closeWith(session.memory());
    if (connection.isOfBridge()) {
      session.memory().charge(connectedBytes());
    } else if (!session.memory().take(connectedBytes())) {
      refuseForMemory("there is no memory for more connected clients");
      return;
    }
    if (persistent && !store.hasSession(session.clientId()) && !store.hasHeapForSessions()) {
      refuseForMemory("there is no memory for more sessions");
      return;
    }
    connection.claim().take(session, claimant, withWill(keepsWill ? will : null), this);
  }

  /// Counts the will against the tenant's storage limit. If a large will does not fit, the client
  /// is refused. If not even a small will fits, the client connects without it, because only its
  /// clients can empty a tenant's queues.
  ///
  /// @return false if the client was refused
  private boolean chargeTenant(Packet.Will will) {
    Message message = SessionClaim.stored(will, client().clientId()).message();
    String full = admission.submitWill(client().clientId(), message.bytes());
    if (full == null) {
      return true;
    }
    String reason = "the will is not stored, because " + full;
    if (!Tenant.isSmallWill(message.bytes())) {
      life.refuse(ReasonCode.QUOTA_EXCEEDED, reason);
      return false;
    }
    notice = reason;
    trace.note(reason);
    loop.counters().increment(Counter.PUBLISH_REFUSED);
    loop.dropped(DropReason.TENANT_FULL, null, message, message.qos());
    connect = withWill(null);
    return true;
  }

  /// Estimates the heap that the connection keeps after CONNACK.
  private int connectedBytes() {
    Packet.Will will = connect.will();
    return CONNECTION_BYTES
        + heapBytesOf(client().clientId())
        + Math.max(heapBytesOf(client().username()), heapBytesOf(connect.username()))
        + heapBytesOf(peer.foreignOrigin())
        + heapBytesOf(will == null ? null : will.topic());
  }

  private static int heapBytesOf(@Nullable String text) {
    return text == null ? 0 : Topics.heapBytes(text);
  }

  private void refuseForMemory(String detail) {
    loop.counters().increment(Counter.STORE_REFUSED_CONNECTS);
    life.refuse(ReasonCode.QUOTA_EXCEEDED, detail);
  }

  /// Returns the session expiry that the client requested, capped at the configured limit.
  private long expirySeconds() {
    long requestedSeconds =
        connect.version().isV5()
            ? connect.properties().longValue(Property.SESSION_EXPIRY_INTERVAL, 0)
            : connect.cleanStart() ? 0 : Command.NEVER;
    return connection.isOfBridge()
        ? requestedSeconds
        : Math.min(requestedSeconds, settings.limits().sessionExpiry().toSeconds());
  }

  void onClientIdRefused(Cause cause) {
    life.refuseClientId(client(), cause);
  }

  void onSessionRefused(Outcome.Refused refused) {
    loop.counters().increment(Counter.STORE_REFUSED_CONNECTS);
    life.refuse(refused.reason(), refused.why());
  }

  // ---- CONNACK

  /// Called when the client has obtained its session. Sends CONNACK.
  ///
  /// @param present whether the store already had a session for this client
  void onSession(Session session, boolean present) {
    if (admission.refuseIfBannedSince()) {
      return;
    }
    if (session.subscriptions().count() > 0
        && !connection.isOfBridge()
        && session.memory().isOverdrawn()) {
      refuseForMemory("there is no memory for the subscriptions of this session");
      return;
    }
    life.onOpen();
    admission.onOpen();
    trace.onOpen();
    loop.counters().increment(Counter.CONNECTIONS_ACCEPTED);
    int keepAlive = keepAliveSeconds();
    Properties properties =
        connect.version().isV5() ? properties(session, keepAlive) : Properties.NONE;
    if (!connection.replies().answer(new Packet.Connack(present, ReasonCode.SUCCESS, properties))) {
      life.closeUnanswered();
      return;
    }
    if (store.isShared() && session.subscriptions().count() > 0) {
      // Delay the CONNACK until the other nodes know the session's subscriptions, because a QoS 0
      // message that is published on another node after CONNACK must reach this client.
      Outbox out = connection.outbox();
      out.hold();
      remote.afterAllKnow(false, loop, out::resume);
    }
    connection.deadlines().onOpen(keepAlive);
    if (keepAlive == 0) {
      connection.enableTcpKeepAlive();
    }
    reports.onConnected(
        loop, session.client(), connect.cleanStart(), keepAlive, connection.isOfBridge());
    if (reader.onOpen(peer.listener().maximumPacketBytes())) {
      session.outbound().drain();
      reader.resume(PauseReason.ANSWER);
    }
  }

  /// Returns the client's keep-alive, capped at the configured limit. The cap applies only to MQTT
  /// 5.0, because earlier versions cannot tell the client about a lower value.
  private int keepAliveSeconds() {
    int requestedSeconds = connect.keepAliveSeconds();
    int maxSeconds = (int) settings.limits().keepAlive().toSeconds();
    boolean tooLong = maxSeconds > 0 && (requestedSeconds == 0 || requestedSeconds > maxSeconds);
    return tooLong && connect.version().isV5() ? maxSeconds : requestedSeconds;
  }

  private Properties properties(Session session, int keepAliveSeconds) {
    Properties.Builder properties = Properties.builder();
    long expiry = connect.properties().longValue(Property.SESSION_EXPIRY_INTERVAL, 0);
    if (session.expirySeconds() != expiry) {
      properties.add(Property.SESSION_EXPIRY_INTERVAL, session.expirySeconds());
    }
    if (settings.limits().receiveMaximum() < 65_535) {
      properties.add(Property.RECEIVE_MAXIMUM, settings.limits().receiveMaximum());
    }
    if (settings.mqtt().maxQos() < 2) { // [MQTT-3.2.2-9]
      properties.add(Property.MAXIMUM_QOS, settings.mqtt().maxQos());
    }
    properties.add(
        Property.MAXIMUM_PACKET_SIZE,
        Math.min(peer.listener().maximumPacketBytes(), ANNOUNCED_BYTES_MAX));
    if (isUnnamed()) { // [MQTT-3.1.3-7]
      properties.add(Property.ASSIGNED_CLIENT_IDENTIFIER, session.client().ownId());
    }
    if (settings.limits().topicAlias() > 0) {
      properties.add(Property.TOPIC_ALIAS_MAXIMUM, settings.limits().topicAlias());
    }
    if (keepAliveSeconds != connect.keepAliveSeconds()) {
      properties.add(Property.SERVER_KEEP_ALIVE, keepAliveSeconds);
    }
    if (settings.mqtt().responseInformation() != null
        && connect.properties().intValue(Property.REQUEST_RESPONSE_INFORMATION, 0) == 1) {
      String prefix = settings.mqtt().responseInformation();
      String clientPrefix =
          (prefix.endsWith("/") ? prefix : prefix + "/") + session.client().ownId();
      properties.add(Property.RESPONSE_INFORMATION, clientPrefix); // [MQTT-3.1.2-28]
    }
    if (notice != null) {
      properties.add(Property.REASON_STRING, notice);
    }
    admission.addTo(properties);
    return properties.build();
  }
}
